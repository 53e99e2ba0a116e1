import {
  type CronJob,
  type Definition,
  type FieldError,
  invalid,
  isMiscasedZone,
  isRecord,
  nonportableValueErrors,
} from '@flotilla/api';
import { nonportableSyntax } from '@flotilla/cel';
import { type LegacyBehavior, lenientCel, nonportableInput } from '../../../legacy-behaviors.js';
import { podPartsOf, podSpecPath, podTemplateResources } from '../pod-templates.js';

/** A rule of Kubernetes that Flotilla does not need for itself, with the behavior under which it only warns. */
interface PortabilityRule {
  readonly behavior: LegacyBehavior;
  appliesTo(definition: Definition): boolean;
  errors(object: object, definition: Definition): readonly FieldError[];
}

export const portabilityRules: readonly PortabilityRule[] = [
  {
    behavior: nonportableInput,
    appliesTo: ({ storagePath }) => storagePath === 'pods' || podTemplateResources.has(storagePath),
    errors: resizePolicyErrors,
  },
  { behavior: nonportableInput, appliesTo: ({ storagePath }) => storagePath === 'cronjobs', errors: timeZoneErrors },
  {
    behavior: nonportableInput,
    appliesTo: ({ schema }) => schema !== undefined,
    errors: (object, { schema = {} }) => nonportableValueErrors(schema, object),
  },
  {
    behavior: lenientCel,
    appliesTo: ({ group }) => group === 'admissionregistration.k8s.io' || group === 'apiextensions.k8s.io',
    errors: (object) => ['spec', 'webhooks'].flatMap((field) => syntaxErrors(Reflect.get(object, field), field)),
  },
];

function resizePolicyErrors(object: object, { storagePath }: Definition): FieldError[] {
  const problem = "must not be set to 'RestartContainer' for non-sidecar initContainers";
  return (podPartsOf(storagePath, object)?.spec?.initContainers ?? []).flatMap(({ restartPolicy, resizePolicy = [] }, index) =>
    resizePolicy.flatMap((policy, at) => {
      if (restartPolicy === 'Always' || policy.restartPolicy !== 'RestartContainer') return [];
      const field = `${podSpecPath(storagePath)}.initContainers[${index}].resizePolicy[${at}].restartPolicy`;
      return invalid(field, policy.restartPolicy, problem);
    }),
  );
}

function timeZoneErrors(object: object): FieldError[] {
  const { timeZone } = (object as CronJob).spec; // The cast is safe, because the rule applies only to valid CronJobs.
  return timeZone && isMiscasedZone(timeZone) ? [invalid('spec.timeZone', timeZone, `unknown time zone ${timeZone}`)] : [];
}

const expressionFields = new Set(['expression', 'messageExpression', 'valueExpression', 'rule']);
/** In a CRD's schema, these hold values of the custom resource. */
const dataFields = new Set(['default', 'example', 'enum']);

function syntaxErrors(value: unknown, path: string): FieldError[] {
  if (Array.isArray(value)) return value.flatMap((item, index) => syntaxErrors(item, `${path}[${index}]`));
  if (!isRecord(value)) return [];
  return Object.entries(value).flatMap(([name, field]) => {
    if (dataFields.has(name) && !path.endsWith('.properties')) return [];
    if (typeof field !== 'string') return syntaxErrors(field, `${path}.${name}`);
    const problem = expressionFields.has(name) ? nonportableSyntax(field) : undefined;
    return problem === undefined ? [] : invalid(`${path}.${name}`, field, `compilation failed: ${problem}`);
  });
}
