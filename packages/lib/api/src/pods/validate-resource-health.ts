import type { Container, ContainerStatus, PodSpec, PodStatus, ResourceHealth } from '../generated/types.js';
import type { Draft } from '../objects.js';
import { all, derived, each, eachKeyed, fields, isSet, optional, type Rule, unlessEmpty, when } from '../validation/rules.js';
import { among, forbid, maxBytes, nonEmpty, textThat } from '../validation/value-rules.js';

const messageBytesMax = 1_024;
const claimPrefix = 'claim:';

const devices: Rule<readonly Draft<ResourceHealth>[]> = eachKeyed((unique) =>
  fields({
    health: among('Healthy', 'Unhealthy', 'Unknown'),
    message: optional(nonEmpty('must be non-empty if specified'), maxBytes(messageBytesMax)),
    resourceID: unique,
  }),
);

/** The name of something that the container asked for: a resource or a claim. */
function askedForBy({ resources: { requests = {}, claims = [] } = {} }: Container): Rule<string> {
  const claimNames = new Set(claims.map(({ name, request }) => claimPrefix + (request ? `${name}/${request}` : name)));
  return all(
    textThat(
      (name) => name.startsWith(claimPrefix) || Object.hasOwn(requests, name),
      "must match one of the container's resource requests",
    ),
    textThat(
      (name) => !name.startsWith(claimPrefix) || claimNames.has(name),
      "must match one of the container's resource claims in a format 'claim:<claimName>/<request>' or 'claim:<claimName>' if request is empty",
    ),
  );
}

function statusesOf(containers: readonly Container[] = []): Rule<readonly Draft<ContainerStatus>[]> {
  return each(
    when(
      ({ allocatedResourcesStatus }) => isSet(allocatedResourcesStatus),
      derived((status) => {
        const container = containers.find(({ name }) => name === status.name);
        const name = container === undefined ? [] : askedForBy(container);
        return fields({ allocatedResourcesStatus: each(fields({ name, resources: devices })) });
      }),
    ),
  );
}

const ephemeralContainerStatuses: Rule<readonly Draft<ContainerStatus>[]> = each(
  fields({ allocatedResourcesStatus: unlessEmpty(forbid('must not be specified in container status')) }),
);

/** The `allocatedResourcesStatus` of each container, which reports the health of its devices. */
export function resourceHealth({ containers, initContainers }: PodSpec): Rule<Draft<PodStatus>> {
  return fields({
    containerStatuses: statusesOf(containers),
    initContainerStatuses: statusesOf(initContainers),
    ephemeralContainerStatuses,
  });
}
