import { duplicate, type FieldError, invalid, required } from '../errors/field-error.js';
import type { Container, PodSpec } from '../generated/types.js';
import type { Draft } from '../objects.js';
import { dns1123LabelProblems } from '../validation/names.js';
import { eachKeyed, fields, noErrors, type Rule, reportedAt, untilError } from '../validation/rules.js';
import { absent, among, nonEmpty, requiredFormat, textThat } from '../validation/value-rules.js';
import { validateEnv, validateEnvFrom } from './validate-env.js';
import { type Volumes, validateDevices, validateMounts } from './validate-mounts.js';
import { hostPortConflicts, validateContainerPorts } from './validate-ports.js';
import { validateHook, validateProbes } from './validate-probe.js';
import { validateResources } from './validate-resources.js';
import { validateRestartRules } from './validate-restart-rules.js';
import { validateSecurityContext } from './validate-security-context.js';

/** The pod-level information that container validation needs. */
export interface ContainerContext {
  readonly volumes: Volumes;
  readonly claims: ReadonlySet<string>;
  readonly restartPolicy: string;
  readonly graceSeconds: number | bigint | undefined;
  readonly hostUsers: boolean;
}

/** What a container's checks know about its place in the pod. */
interface Place {
  readonly pod: ContainerContext;
  readonly listPath: string;
  readonly isNameTaken: boolean;
}

type Check<Context> = (container: Draft<Container>, path: string, context: Context) => readonly FieldError[];

/** A rule's third argument is the old value, so it must not get a check's context. */
function asCheck(rule: Rule<Draft<Container>>): Check<unknown> {
  return (container, path) => rule(container, path);
}

const basics: Rule<Draft<Container>> = fields({
  name: requiredFormat(dns1123LabelProblems),
  image: nonEmpty(),
  terminationMessagePolicy: untilError(nonEmpty(), among('File', 'FallbackToLogsOnError')),
  ports: validateContainerPorts,
  env: validateEnv,
  envFrom: validateEnvFrom,
});

const pullPolicy: Rule<Draft<Container>> = fields({
  imagePullPolicy: untilError(nonEmpty(), among('Always', 'IfNotPresent', 'Never')),
});

/** Most errors in `resizePolicy` have the path of the list, as in Kubernetes. */
function resizePolicies(...onRestartPolicy: readonly Rule<string>[]): Rule<Draft<Container>> {
  const atList = (...rules: readonly Rule<string>[]): Rule<string> => reportedAt('', reportedAt('', ...rules));
  return fields({
    resizePolicy: eachKeyed((unique) =>
      fields({
        resourceName: [reportedAt('', unique), atList(untilError(nonEmpty(), among('cpu', 'memory')))],
        restartPolicy: atList(untilError(nonEmpty(), among('NotRequired', 'RestartContainer')), ...onRestartPolicy),
      }),
    ),
  });
}

const anyResize = resizePolicies();
const resizeInPlace = resizePolicies(
  textThat((policy) => policy === 'NotRequired', "must be 'NotRequired' when pod `restartPolicy` is 'Never'"),
);

/** Validation that regular, init and ephemeral containers share. */
export const validateCommon: Check<ContainerContext> = inOrder<ContainerContext>(
  asCheck(basics),
  (container, path, { volumes }) => validateMounts(container, volumes, `${path}.volumeMounts`),
  (container, path, { volumes }) => validateDevices(container, volumes, `${path}.volumeDevices`),
  asCheck(pullPolicy),
  ({ resources }, path, { claims }) => validateResources(resources, `${path}.resources`, claims),
  (container, path, { restartPolicy }) => (restartPolicy === 'Never' ? resizeInPlace : anyResize)(container, path),
  ({ securityContext }, path, { hostUsers }) => validateSecurityContext(securityContext, `${path}.securityContext`, hostUsers),
);

const common: Check<Place> = (container, path, { pod }) => validateCommon(container, path, pod);
const uniqueName: Check<Place> = ({ name = '' }, path, { isNameTaken }) => (isNameTaken ? [duplicate(`${path}.name`, name)] : []);
const ownHostPorts: Check<Place> = (container, _path, { listPath }) => hostPortConflicts([container], listPath);
const hooks: Check<Place> = ({ lifecycle }, path, { pod }) => [
  ...validateHook(lifecycle?.postStart, `${path}.lifecycle.postStart`, pod.graceSeconds),
  ...validateHook(lifecycle?.preStop, `${path}.lifecycle.preStop`, pod.graceSeconds),
];

const sidecarsOnly = absent('may not be set for init containers without restartPolicy=Always');
const noHooksOrProbes: Rule<Draft<Container>> = fields({
  lifecycle: sidecarsOnly,
  livenessProbe: sidecarsOnly,
  readinessProbe: sidecarsOnly,
  startupProbe: sidecarsOnly,
});

const probes = asCheck(validateProbes);
const byRole = {
  regular: inOrder(common, uniqueName, hooks, probes, validateRestartRules),
  sidecar: inOrder(common, validateRestartRules, uniqueName, ownHostPorts, hooks, probes),
  init: inOrder(common, validateRestartRules, uniqueName, ownHostPorts, asCheck(noHooksOrProbes)),
};

/**
 * Validates a pod's regular and init containers.
 * @param field the path of the pod's spec
 */
export function validateContainers(spec: Draft<PodSpec>, field: string, pod: ContainerContext): FieldError[] {
  const { containers = [], initContainers = [] } = spec;
  const names = new Set<string>();
  const check = (role: keyof typeof byRole, container: Draft<Container>, index: number) => {
    const { name = '' } = container;
    const listPath = `${field}.${role === 'regular' ? 'containers' : 'initContainers'}`;
    const isNameTaken = names.has(name);
    if (name !== '' || role === 'regular') names.add(name);
    return byRole[role](container, `${listPath}[${index}]`, { pod, listPath, isNameTaken });
  };

  return [
    ...(containers.length === 0 ? [required(`${field}.containers`)] : []),
    ...containers.flatMap((container, index) => check('regular', container, index)),
    ...hostPortConflicts(containers, `${field}.containers`),
    ...initContainers.flatMap((container, index) =>
      check(container.restartPolicy === 'Always' ? 'sidecar' : 'init', container, index),
    ),
  ];
}

function inOrder<Context>(...checks: readonly Check<Context>[]): Check<Context> {
  return (container, path, context) => {
    let errors = noErrors;
    for (const check of checks) {
      const found = check(container, path, context);
      if (found.length > 0) errors = errors.concat(found);
    }
    return errors;
  };
}

/**
 * Rejects whitespace around an image name. Only for pods, because a template's image may be a
 * placeholder.
 */
export function validateImageSpace({ image = '' }: Draft<Container>, at: string): FieldError[] {
  return image === image.trim() ? [] : [invalid(`${at}.image`, image, 'must not have leading or trailing whitespace')];
}
