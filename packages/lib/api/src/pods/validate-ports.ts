import { duplicate, type FieldError, invalid, required } from '../errors/field-error.js';
import type { Container, ContainerPort, PodSpec } from '../generated/types.js';
import type { Draft } from '../objects.js';
import { portNumber, problemsOf } from '../validation/check.js';
import { portNameProblems } from '../validation/names.js';
import { eachKeyed, fields, noErrors, type Rule, unlessEmpty, untilError } from '../validation/rules.js';
import { among, format, nonEmpty, validPort } from '../validation/value-rules.js';

export const protocols = ['SCTP', 'TCP', 'UDP'];

export const validateContainerPorts: Rule<readonly Draft<ContainerPort>[]> = eachKeyed((unique) =>
  fields({
    name: unlessEmpty(untilError(format(portNameProblems), unique)),
    containerPort: (port, path) => (port ? validPort(port, path) : [required(path)]),
    hostPort: (port, path) => (port ? validPort(port, path) : noErrors),
    protocol: untilError(nonEmpty(), among(...protocols)),
  }),
);

/**
 * With hostNetwork, hostPort must equal containerPort.
 * @param real true for a pod; false for a template, which may omit hostPort
 */
export function validateHostNetworkPorts(
  { hostNetwork, containers = [] }: Draft<PodSpec>,
  field: string,
  real: boolean,
): FieldError[] {
  if (hostNetwork !== true) return [];
  return containers.flatMap(({ ports = [] }, index) =>
    ports.flatMap(({ hostPort = 0, containerPort = 0 }, portIndex) => {
      if (hostPort === containerPort || (!real && hostPort === 0)) return [];
      const at = `${field}.containers[${index}].ports[${portIndex}].hostPort`;
      return [invalid(at, hostPort, 'must match `containerPort` when `hostNetwork` is true')];
    }),
  );
}

/** Rejects a host port that is used twice with the same protocol and hostIP. */
export function hostPortConflicts(containers: readonly Draft<Container>[], field: string): FieldError[] {
  const taken = new Set<string>();
  const errors: FieldError[] = [];
  for (const [index, { ports = [] }] of containers.entries()) {
    for (const [portIndex, { hostPort = 0, hostIP = '', protocol = '' }] of ports.entries()) {
      if (hostPort === 0) continue;
      const key = `${protocol}/${hostIP}/${hostPort}`;
      if (taken.has(key)) errors.push(duplicate(`${field}[${index}].ports[${portIndex}].hostPort`, key));
      taken.add(key);
    }
  }
  return errors;
}

/** Validates a port that is given by number or by name. */
export function validatePortReference(port: string | number | undefined, field: string): FieldError[] {
  if (typeof port === 'string') return problemsOf(field, port, portNameProblems(port));
  return portNumber(field, port ?? 0);
}
