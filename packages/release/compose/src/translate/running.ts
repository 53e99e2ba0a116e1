/** What the namespace runs now, as far as a release must compare itself with it. */

import { composeNames, isRecord, type KubernetesObject, readJson } from '@flotilla/api';
import { archivesOf } from '@flotilla/deploy';
import { annotationOf, applicationOf, countAt, fieldAt, listAt, recordAt, textAt } from '@flotilla/records';
import { type Facts, type ImageFacts, imageAnnotation } from './facts.ts';

interface RunningMount {
  readonly path: string;
  readonly claim: string | undefined;
  readonly subPath: string;
  /** Whether it is a single file that a release has sent. */
  readonly isFile: boolean;
  /** The Secret whose items its files are, unless they are in an archive. */
  readonly secret: string | undefined;
  /** The claim of a writable file. `claim` is then undefined. */
  readonly fileClaim: string | undefined;
}

/** The Deployment, Job or CronJob of a Compose service. */
export interface RunningService {
  readonly label: string;
  /** `none` after `--no-prune`. */
  readonly owner: 'project' | 'other' | 'none';
  readonly image: ImageFacts | undefined;
  readonly mounts: readonly RunningMount[];
  /** The port on which its pods must listen to be ready. */
  readonly awaitedPort: number | undefined;
}

type Surroundings = Pick<Facts, 'live' | 'application' | 'namespace'>;

export function findLive({ live }: Surroundings, kind: string, name: string): KubernetesObject | undefined {
  return live.find((object) => object.kind === kind && object.metadata.name === name);
}

/** Deployments come first. */
export function runningServices(facts: Surroundings): readonly RunningService[] {
  const workloads = ['Deployment', 'Job', 'CronJob'].flatMap((kind) => facts.live.filter((object) => object.kind === kind));
  return workloads.flatMap((workload) => {
    const template = fieldAt(fieldAt(workload, 'spec', 'jobTemplate') ?? workload, 'spec', 'template');
    const label = textAt(template, 'metadata', 'labels', composeNames.serviceLabel);
    if (label === undefined || label !== workload.metadata.name) return [];

    const spec = recordAt(template, 'spec');
    const [port] = listAt(listAt(spec, 'containers')[0], 'ports');
    const awaitedPort = port === undefined ? undefined : countAt(port, 'containerPort');
    return { label, owner: ownerOf(facts, workload), image: imageOf(workload), mounts: mountsOf(template), awaitedPort };
  });
}

function ownerOf({ application, namespace }: Surroundings, workload: KubernetesObject): RunningService['owner'] {
  const owner = applicationOf(workload);
  if (owner === undefined) return 'none';
  return owner.name === application && owner.namespace === namespace ? 'project' : 'other';
}

function imageOf(workload: KubernetesObject): ImageFacts | undefined {
  const { value } = readJson(annotationOf(workload, imageAnnotation) ?? '');
  const defaults = { reference: '', volumes: [], ports: [], cmd: [] };
  // The first spread keeps the order of the keys. In another order, the next annotation would count as a change.
  return isRecord(value) ? { ...value, ...defaults, ...value } : undefined;
}

function mountsOf(template: unknown): readonly RunningMount[] {
  const podSpec = recordAt(template, 'spec');
  const archives = archivesOf(template);
  return listAt(listAt(podSpec, 'containers')[0], 'volumeMounts').map((mount) => {
    const volume = listAt(podSpec, 'volumes').find((one) => textAt(one, 'name') === textAt(mount, 'name'));
    const subPath = textAt(mount, 'subPath') ?? '';
    const archive = archives.get(textAt(mount, 'name') ?? '');
    const claim = textAt(volume, 'persistentVolumeClaim', 'claimName');
    return {
      path: textAt(mount, 'mountPath') ?? '',
      claim: archive === undefined ? claim : undefined,
      fileClaim: archive === undefined ? undefined : claim,
      secret: textAt(volume, 'secret', 'secretName'),
      subPath,
      isFile: archive === 'file' || listAt(volume, 'secret', 'items').some((item) => textAt(item, 'path') === subPath),
    };
  });
}
