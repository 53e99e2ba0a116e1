// A kubelet lists optional features in its Node's `status.declaredFeatures` (KEP-5328), so that a
// pod that needs one never depends on an older kubelet that would ignore it.
import { duplicate, type FieldError, invalid } from '../../errors/field-error.js';
import type { Node, NodeStatus, PodSpec } from '../../generated/types.js';
import { equalIgnoringEmptyLists } from '../../json.js';
import type { Draft } from '../../objects.js';

const podLevelResize = 'InPlacePodLevelResourcesVerticalScaling';
const initContainerResize = 'InPlacePodVerticalScalingInitContainers';
const restartAllContainers = 'RestartAllContainersOnContainerExits';

/** The values of a Node's `status.declaredFeatures` that pods can depend on, sorted. Each is named after its feature gate. */
export const declarableFeatures: readonly string[] = [podLevelResize, initContainerResize, restartAllContainers];

/** Returns the features that a node must list in `status.declaredFeatures` to run the pod. */
export function featuresToRun({ containers = [], initContainers = [] }: PodSpec): readonly string[] {
  const rules = [...initContainers, ...containers].flatMap(({ restartPolicyRules = [] }) => restartPolicyRules);
  return rules.some(({ action }) => action === 'RestartAllContainers') ? [restartAllContainers] : [];
}

/** Returns the features that a pod's node must list in `status.declaredFeatures` to apply an update of the pod. */
export function featuresToUpdate(spec: PodSpec, old: PodSpec): readonly string[] {
  const resizesInit = (old.initContainers ?? []).some(
    ({ restartPolicy, resources = {} }, index) =>
      restartPolicy !== 'Always' && !equalIgnoringEmptyLists(resources, spec.initContainers?.[index]?.resources ?? {}),
  );
  return [
    ...(equalIgnoringEmptyLists(spec.resources ?? {}, old.resources ?? {}) ? [] : [podLevelResize]),
    ...(resizesInit ? [initContainerResize] : []),
  ];
}

/** Returns the features that the node does not declare. */
export function undeclaredFeatures({ status }: Node, features: readonly string[]): readonly string[] {
  return features.filter((name) => status?.declaredFeatures?.includes(name) !== true);
}

const nameLengthMax = 253;

export function validateDeclaredFeatures({ declaredFeatures = [] }: Draft<NodeStatus>): FieldError[] {
  return declaredFeatures.flatMap((name, index) => {
    const at = `status.declaredFeatures[${index}]`;
    const previous = declaredFeatures[index - 1];
    const problem = nameProblem(name);
    return [
      ...(name === previous ? [duplicate(at, name)] : []),
      ...(previous !== undefined && previous > name ? [invalid(at, name, 'list must be sorted alphabetically')] : []),
      ...(problem === undefined ? [] : [invalid(at, name, `invalid feature name ${JSON.stringify(name)}: ${problem}`)]),
    ];
  });
}

function nameProblem(name: string): string | undefined {
  if (name.length > nameLengthMax) return `must be no more than ${nameLengthMax} characters`;
  if (/^[A-Z][a-zA-Z\d]*(\/[a-zA-Z][a-zA-Z\d]*)*$/.test(name)) return undefined;
  return "must start with an UpperCamelCase segment, with subsequent segments separated by '/' (e.g., MyFeature or MyFeature/mySubFeature), and contain only alphanumeric characters and slashes";
}
