import { duplicate, type FieldError, forbidden, invalid, required } from '../errors/field-error.js';
import type { KeyToPath, LocalObjectReference, Volume } from '../generated/types.js';
import type { Draft } from '../objects.js';
import { problemsOf } from '../validation/check.js';
import { validateDriverName } from '../validation/driver-name.js';
import { dns1123LabelProblems, dns1123SubdomainProblems } from '../validation/names.js';
import { all, each, eachUnindexed, fields, optional, type Rule, reportedAt, untilError, when } from '../validation/rules.js';
import { forbid, format, nonEmpty, present, requiredAmong } from '../validation/value-rules.js';
import { compareQuantities } from '../values/quantity.js';
import { filePath } from './paths.js';
import { claimTemplate } from './validate-claim.js';
import { validateDownwardFile, validateKeyToPath, validateMode, validateProjected } from './validate-projected.js';
import { sharedSources } from './volume-sources.js';

const iscsiNameMax = 64;

type SourceName = Exclude<keyof Volume, 'name'>;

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
  image: fields({ pullPolicy: requiredAmong('Always', 'IfNotPresent', 'Never') }),
};

const sourceNames = Object.keys(validators) as SourceName[]; // safe cast: `validators` has no other keys

/** Kubernetes' spelling of these sources in the path of the "more than 1 volume type" error. */
const misspelt: Partial<Record<SourceName, string>> = { cephfs: 'cephFS', downwardAPI: 'downwarAPI' };

interface ValidatedVolumes {
  readonly errors: readonly FieldError[];
  /** The valid volumes by name. Containers can mount only these. */
  readonly valid: ReadonlyMap<string, Draft<Volume>>;
}

/** @param pod the pod's name, which prefixes the PVCs of ephemeral volumes; undefined for templates */
export function validateVolumes(volumes: readonly Draft<Volume>[], field: string, pod?: string): ValidatedVolumes {
  const valid = new Map<string, Draft<Volume>>();
  const claims = new Set(volumes.flatMap(({ name, ephemeral }) => (pod && ephemeral !== undefined ? [`${pod}-${name}`] : [])));
  const errors = volumes.flatMap((volume, index) => {
    const at = `${field}[${index}]`;
    const { name = '', persistentVolumeClaim } = volume;
    const own = [
      ...validateSource(volume, at, pod),
      ...(name === '' ? [required(`${at}.name`)] : problemsOf(`${at}.name`, name, dns1123LabelProblems(name))),
      ...(valid.has(name) ? [duplicate(`${at}.name`, name)] : []),
    ];
    if (own.length === 0) valid.set(name, volume);
    const { claimName = '' } = persistentVolumeClaim ?? {};
    if (!claims.has(claimName)) return own;
    const why = 'must not reference a PVC that gets created for an ephemeral volume';
    return [...own, invalid(`${at}.persistentVolumeClaim.claimName`, claimName, why)];
  });
  return { errors, valid };
}

function validateSource(volume: Draft<Volume>, at: string, pod: string | undefined): FieldError[] {
  const keys = Object.keys(volume); // Searching a volume's few keys is faster than reading each absent source.
  const given = sourceNames.filter((name) => keys.includes(name) && volume[name] !== undefined);
  const [first, ...others] = given;
  if (first === undefined) return [required(at, 'must specify a volume type')];
  const errors = [...validateOne(first, volume, at)];
  const { iscsi, name = '' } = volume;
  if (iscsi?.initiatorName !== undefined && `${name}:${iscsi.targetPortal ?? ''}`.length > iscsiNameMax) {
    const why = `Total length of <volume name>:<iscsi.targetPortal> must be under ${iscsiNameMax} characters if iscsi.initiatorName is specified.`;
    errors.push(invalid(`${at}.name`, name, why));
  }
  return [
    // A template may omit the image reference, for an admission webhook to set.
    ...(first === 'image' && pod !== undefined ? filled(volume.image?.reference, `${at}.image.reference`) : []),
    ...errors,
    ...(first === 'ephemeral' && pod && name !== '' ? validateClaimName(name, pod, `${at}.name`) : []),
    ...others.map((other) => forbidden(`${at}.${misspelt[other] ?? other}`, 'may not specify more than 1 volume type')),
  ];
}

function validateClaimName(name: string, pod: string, field: string): FieldError[] {
  const claim = `${pod}-${name}`;
  return dns1123SubdomainProblems(claim).map((problem) => invalid(field, name, `PVC name ${JSON.stringify(claim)}: ${problem}`));
}

function validateOne<K extends SourceName>(name: K, volume: Draft<Volume>, at: string): readonly FieldError[] {
  const source = volume[name] as Draft<NonNullable<Volume[K]>>; // safe cast: the caller checked that this source is set
  return validators[name](source, `${at}.${name}`);
}
