import { isRecord } from '@flotilla/api';
import { ConfigError } from '@flotilla/process';

/** Per field: `true` if it is implemented, a reason if it is ignored with a warning, or the rules of its own fields. Any other is rejected. */
interface FieldRules {
  readonly [field: string]: true | string | FieldRules;
}

export const noImages = "Flotilla's components run as processes, not from images";
const inStateDir = 'everything is stored under --state-dir';
const timeouts = 'init and join wait for as long as there is progress';
const localAPIEndpoint: FieldRules = { advertiseAddress: true, bindPort: true };
const nodeRegistration: FieldRules = {
  name: true,
  criSocket: true,
  taints: true,
  kubeletExtraArgs: true,
  ignorePreflightErrors: true,
  imagePullPolicy: noImages,
  imagePullSerial: noImages,
};

const rules = {
  cluster: {
    controlPlaneEndpoint: true,
    networking: { podSubnet: true, serviceSubnet: true, dnsDomain: true },
    apiServer: { certSANs: true, extraArgs: true, timeoutForControlPlane: timeouts },
    controllerManager: { extraArgs: true },
    scheduler: { extraArgs: true },
    dns: { imageRepository: noImages, imageTag: noImages },
    proxy: {},
    etcd: { local: { dataDir: inStateDir, imageRepository: noImages, imageTag: noImages } },
    kubernetesVersion: 'Flotilla implements Kubernetes 1.34',
    clusterName: 'kubeconfigs name the cluster "flotilla"',
    imageRepository: noImages,
    certificatesDir: inStateDir,
    certificateValidityPeriod: 'certificates are valid for one year',
    caCertificateValidityPeriod: 'CAs are valid for ten years',
    encryptionAlgorithm: 'the key type is not configurable',
  },
  init: { bootstrapTokens: true, localAPIEndpoint, nodeRegistration, certificateKey: true, timeouts },
  join: {
    discovery: { bootstrapToken: true, tlsBootstrapToken: true, timeout: timeouts },
    controlPlane: { localAPIEndpoint, certificateKey: true },
    nodeRegistration,
    caCertPath: inStateDir,
    timeouts,
  },
} satisfies FieldRules;

export type ConfigPart = keyof typeof rules;

/** @returns one warning per ignored field @throws ConfigError for a field that is unknown or unsupported */
export function checkFields(document: Readonly<Record<string, unknown>>, part: ConfigPart, file: string): readonly string[] {
  const check = (fields: object, known: FieldRules, prefix: string): readonly string[] =>
    Object.entries(fields).flatMap(([field, value]) => {
      const rule = Object.hasOwn(known, field) ? known[field] : undefined;
      const subject = `field "${prefix}${field}" of ${String(document['kind'])}`;
      if (rule === undefined) throw new ConfigError(`${file}: unknown ${subject}`);
      if (rule === true || value === null) return [];
      if (typeof rule === 'string') return [`${file}: ${subject} is ignored: ${rule}`];
      if (!isRecord(value)) throw new ConfigError(`${file}: ${subject} must be an object`);
      return check(value, rule, `${prefix}${field}.`);
    });
  return check(document, { apiVersion: true, kind: true, ...rules[part] }, '');
}
