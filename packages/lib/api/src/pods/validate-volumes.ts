import { duplicate, type FieldError, forbidden, invalid, required } from '../errors/field-error.js';
import type { Volume } from '../generated/types.js';
import type { Draft } from '../objects.js';
import { oneOf, problemsOf } from '../validation/check.js';
import { validateDriverName } from '../validation/driver-name.js';
import { dns1123LabelProblems, dns1123SubdomainProblems } from '../validation/names.js';
import { compareQuantities } from '../values/quantity.js';
import { pathErrors } from './paths.js';
import { validateClaimTemplate } from './validate-claim.js';
import { validateDownwardFile, validateKeyToPath, validateMode, validateProjected } from './validate-projected.js';
import { requireFields, sharedSources } from './volume-sources.js';

const iscsiNameMax = 64;

type SourceName = Exclude<keyof Volume, 'name'>;
type Validate<K extends SourceName> = (source: Draft<NonNullable<Volume[K]>>, at: string) => readonly FieldError[];

/**
 * The validator of each volume source type, in the order in which Kubernetes checks them. The first source
 * that a volume sets is validated, and any others are errors.
 */
const validators: { readonly [K in SourceName]: Validate<K> } = {
  emptyDir: ({ sizeLimit }, at) =>
    sizeLimit !== undefined && compareQuantities(sizeLimit, 0) < 0
      ? [forbidden(`${at}.sizeLimit`, 'SizeLimit field must be a valid resource quantity')]
      : [],
  hostPath: sharedSources.hostPath,
  gitRepo: (source, at) => [
    ...requireFields(source, at, 'repository'),
    ...pathErrors('inside', source.directory ?? '', `${at}.directory`),
  ],
  gcePersistentDisk: sharedSources.gcePersistentDisk,
  awsElasticBlockStore: sharedSources.awsElasticBlockStore,
  secret: (source, at) => [
    ...requireFields(source, at, 'secretName'),
    ...validateMode(source.defaultMode, `${at}.defaultMode`),
    ...(source.items ?? []).flatMap((item, index) => validateKeyToPath(item, `${at}.items[${index}]`)),
  ],
  nfs: sharedSources.nfs,
  iscsi: sharedSources.iscsi,
  glusterfs: (source, at) => requireFields(source, at, 'endpoints', 'path'),
  flocker: sharedSources.flocker,
  persistentVolumeClaim: (source, at) => requireFields(source, at, 'claimName'),
  rbd: (source, at) => requireFields(source, at, 'monitors', 'image'),
  cinder: (source, at) => [
    ...requireFields(source, at, 'volumeID'),
    ...(source.secretRef === undefined ? [] : requireFields(source.secretRef, `${at}.secretRef`, 'name')),
  ],
  cephfs: (source, at) => requireFields(source, at, 'monitors'),
  quobyte: sharedSources.quobyte,
  downwardAPI: (source, at) => [
    ...validateMode(source.defaultMode, `${at}.defaultMode`),
    ...(source.items ?? []).flatMap((file) => validateDownwardFile(file, at)),
  ],
  fc: sharedSources.fc,
  flexVolume: sharedSources.flexVolume,
  configMap: (source, at) => [
    ...requireFields(source, at, 'name'),
    ...validateMode(source.defaultMode, `${at}.defaultMode`),
    ...(source.items ?? []).flatMap((item, index) => validateKeyToPath(item, `${at}.items[${index}]`)),
  ],
  azureFile: (source, at) => requireFields(source, at, 'secretName', 'shareName'),
  vsphereVolume: (source, at) => requireFields(source, at, 'volumePath'),
  photonPersistentDisk: (source, at) => requireFields(source, at, 'pdID'),
  portworxVolume: (source, at) => requireFields(source, at, 'volumeID'),
  azureDisk: sharedSources.azureDisk,
  storageos: (source, at) => [
    ...sharedSources.storageos(source, at),
    ...(source.secretRef === undefined ? [] : requireFields(source.secretRef, `${at}.secretRef`, 'name')),
  ],
  projected: validateProjected,
  scaleIO: (source, at) => requireFields(source, at, 'gateway', 'system', 'volumeName'),
  csi: ({ driver, nodePublishSecretRef: secret }, at) => [
    ...validateDriverName(driver, `${at}.driver`),
    ...(secret === undefined
      ? []
      : secret.name === undefined || secret.name === ''
        ? [required(`${at}.nodePublishSecretRef.name`)]
        : problemsOf(`${at}.name`, secret.name, dns1123SubdomainProblems(secret.name))),
  ],
  ephemeral: ({ volumeClaimTemplate: template }, at) =>
    template === undefined
      ? [required(`${at}.volumeClaimTemplate`)]
      : validateClaimTemplate(template, `${at}.volumeClaimTemplate`),
  image: ({ pullPolicy }, at) => oneOf(`${at}.pullPolicy`, pullPolicy, ['Always', 'IfNotPresent', 'Never']),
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
    ...(first === 'image' && pod !== undefined ? requireFields(volume.image ?? {}, `${at}.image`, 'reference') : []),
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
