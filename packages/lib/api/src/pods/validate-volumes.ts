import { duplicate, type FieldError, forbidden, required } from '../errors/field-error.js';
import type { KeyToPath, LocalObjectReference, Volume } from '../generated/types.js';
import type { Draft } from '../objects.js';
import { validateDriverName } from '../validation/driver-name.js';
import { dns1123LabelProblems, dns1123SubdomainProblems } from '../validation/names.js';
import {
  all,
  context,
  each,
  eachUnindexed,
  fields,
  isSet,
  noErrors,
  optional,
  type Rule,
  reportedAt,
  unlessEmpty,
  untilError,
  when,
  where,
} from '../validation/rules.js';
import { forbid, format, nonEmpty, present, reject, requiredAmong, requiredFormat, textThat } from '../validation/value-rules.js';
import { compareQuantities } from '../values/quantity.js';
import { filePath } from './paths.js';
import { claimTemplate } from './validate-claim.js';
import { validateDownwardFile, validateKeyToPath, validateMode, validateProjected } from './validate-projected.js';
import { sharedSources } from './volume-sources.js';

const iscsiNameMax = 64;

type SourceName = Exclude<keyof Volume, 'name'>;

/** The pod or template whose volumes are validated. */
interface Owner {
  /** Undefined for a template. */
  readonly name: string | undefined;
  /** The PVCs that will be created for the pod's ephemeral volumes. */
  readonly generatedClaims: ReadonlySet<string>;
  /** The volumes so far that have no errors, by name. */
  readonly mountable: Map<string, Draft<Volume>>;
}

const owner = context<Owner>({ name: undefined, generatedClaims: new Set(), mountable: new Map() });

const filled = nonEmpty();
const namedSecret: Rule<Draft<LocalObjectReference>> = optional(fields({ name: filled }));
const keyFiles = each<readonly Draft<KeyToPath>[]>(validateKeyToPath);

/** Kubernetes reports a malformed name at the path of the volume source. */
const csiSecret: Rule<Draft<LocalObjectReference>> = optional(
  untilError(namedSecret, reportedAt('', fields({ name: format(dns1123SubdomainProblems) }))),
);

/**
 * The rules of each volume source type, in the order in which Kubernetes checks them. The first source
 * that a volume sets is validated, and any others are errors.
 */
const validators: { readonly [K in SourceName]: Rule<Draft<NonNullable<Volume[K]>>> } = {
  emptyDir: fields({
    sizeLimit: optional(
      when((size) => compareQuantities(size, 0) < 0, forbid('SizeLimit field must be a valid resource quantity')),
    ),
  }),
  hostPath: sharedSources.hostPath,
  gitRepo: fields({ repository: filled, directory: filePath('inside') }),
  gcePersistentDisk: sharedSources.gcePersistentDisk,
  awsElasticBlockStore: sharedSources.awsElasticBlockStore,
  secret: fields({ secretName: filled, defaultMode: validateMode, items: keyFiles }),
  nfs: sharedSources.nfs,
  iscsi: sharedSources.iscsi,
  glusterfs: fields({ endpoints: filled, path: filled }),
  flocker: sharedSources.flocker,
  persistentVolumeClaim: fields({ claimName: filled }),
  rbd: fields({ monitors: filled, image: filled }),
  cinder: fields({ volumeID: filled, secretRef: namedSecret }),
  cephfs: fields({ monitors: filled }),
  quobyte: sharedSources.quobyte,
  downwardAPI: fields({ defaultMode: validateMode, items: reportedAt('', eachUnindexed(validateDownwardFile)) }),
  fc: sharedSources.fc,
  flexVolume: sharedSources.flexVolume,
  configMap: fields({ name: filled, defaultMode: validateMode, items: keyFiles }),
  azureFile: fields({ secretName: filled, shareName: filled }),
  vsphereVolume: fields({ volumePath: filled }),
  photonPersistentDisk: fields({ pdID: filled }),
  portworxVolume: fields({ volumeID: filled }),
  azureDisk: sharedSources.azureDisk,
  storageos: all(sharedSources.storageos, fields({ secretRef: namedSecret })),
  projected: validateProjected,
  scaleIO: fields({ gateway: filled, system: filled, volumeName: filled }),
  csi: fields({ driver: validateDriverName, nodePublishSecretRef: csiSecret }),
  ephemeral: fields({ volumeClaimTemplate: untilError(present(), claimTemplate) }),
  image: fields({
    // A template may omit the reference, for an admission webhook to set.
    reference: where(() => owner.get().name !== undefined, filled),
    pullPolicy: requiredAmong('Always', 'IfNotPresent', 'Never'),
  }),
};

const sourceNames = Object.keys(validators) as SourceName[]; // safe cast: `validators` has no other keys

/** Kubernetes' spelling of these sources in the path of the "more than 1 volume type" error. */
const misspelt: Partial<Record<SourceName, string>> = { cephfs: 'cephFS', downwardAPI: 'downwarAPI' };

/** The sources that the current volume sets. */
const sources = context<readonly SourceName[]>([]);

function sourcesOf(volume: Draft<Volume>): SourceName[] {
  const keys = Object.keys(volume); // Searching a volume's few keys is faster than reading each absent source.
  return sourceNames.filter((name) => keys.includes(name) && volume[name] !== undefined);
}

function validateSource<K extends SourceName>(name: K, volume: Draft<Volume>, path: string): readonly FieldError[] {
  const source = volume[name] as Draft<NonNullable<Volume[K]>>; // safe cast: the caller checked that this source is set
  return validators[name](source, `${path}.${name}`);
}

const firstSource: Rule<Draft<Volume>> = (volume = {}, path) => {
  const [first] = sources.get();
  return first === undefined ? [required(path, 'must specify a volume type')] : validateSource(first, volume, path);
};

const noFurtherSource: Rule<Draft<Volume>> = (_volume, path) => {
  const further = sources.get().slice(1);
  return further.map((name) => forbidden(`${path}.${misspelt[name] ?? name}`, 'may not specify more than 1 volume type'));
};

function claimNameProblems(volumeName: string): string[] {
  const claim = `${owner.get().name}-${volumeName}`;
  return dns1123SubdomainProblems(claim).map((problem) => `PVC name ${JSON.stringify(claim)}: ${problem}`);
}

/** Some sources make another name from the volume's. */
const derivedNames: Rule<Draft<Volume>> = fields({
  name: [
    where(
      ({ name = '', iscsi }) => iscsi?.initiatorName !== undefined && `${name}:${iscsi.targetPortal ?? ''}`.length > iscsiNameMax,
      reject(
        `Total length of <volume name>:<iscsi.targetPortal> must be under ${iscsiNameMax} characters if iscsi.initiatorName is specified.`,
      ),
    ),
    where(() => sources.get()[0] === 'ephemeral' && isSet(owner.get().name), unlessEmpty(format(claimNameProblems))),
  ],
});

const unusedName: Rule<string> = (name = '', path) => (owner.get().mountable.has(name) ? [duplicate(path, name)] : noErrors);

const soundVolume: Rule<Draft<Volume>> = sources.from(
  sourcesOf,
  firstSource,
  derivedNames,
  noFurtherSource,
  fields({ name: [requiredFormat(dns1123LabelProblems), unusedName] }),
);

const makeMountable: Rule<Draft<Volume>> = (volume = {}) => {
  owner.get().mountable.set(volume.name ?? '', volume);
  return noErrors;
};

const notGenerated = textThat(
  (claim) => !owner.get().generatedClaims.has(claim),
  'must not reference a PVC that gets created for an ephemeral volume',
);

const volumeList: Rule<readonly Draft<Volume>[]> = each(
  untilError(soundVolume, makeMountable),
  fields({ persistentVolumeClaim: optional(fields({ claimName: notGenerated })) }),
);

interface ValidatedVolumes {
  readonly errors: readonly FieldError[];
  /** The valid volumes by name. Containers can mount only these. */
  readonly valid: ReadonlyMap<string, Draft<Volume>>;
}

/** @param name the pod's name, which prefixes the PVCs of ephemeral volumes; undefined for templates */
export function validateVolumes(volumes: readonly Draft<Volume>[], field: string, name?: string): ValidatedVolumes {
  const generating = isSet(name) ? volumes.filter(({ ephemeral }) => ephemeral !== undefined) : [];
  const pod: Owner = {
    name,
    generatedClaims: new Set(generating.map((volume) => `${name}-${volume.name}`)),
    mountable: new Map(),
  };

  const errors = owner.from<readonly Draft<Volume>[]>(() => pod, volumeList)(volumes, field);
  return { errors, valid: pod.mountable };
}
