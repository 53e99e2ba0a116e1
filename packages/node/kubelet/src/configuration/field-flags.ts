import { isRecord } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import { booleanFlag, listFlag } from '@flotilla/process';

type Command = Parameters<typeof booleanFlag>[0];
type Fields = Readonly<Record<string, unknown>>;

/**
 * The syntax of a flag's value. `=` stands for a map written as `key=value,…`, and `<` for one written as `key<value,…`.
 * Unlike a `list`, empty `names` override the default.
 */
type ValueType = 'string' | 'integer' | 'boolean' | 'list' | 'names' | '=' | '<';

/** Flags that only set a field of the KubeletConfiguration, which supplies the default and validates the value. */
const fieldFlags: readonly (readonly [flag: string, path: string, type: ValueType])[] = [
  ['allowed-unsafe-sysctls', 'allowedUnsafeSysctls', 'list'],
  ['authentication-token-webhook', 'authentication.webhook.enabled', 'boolean'],
  ['authentication-token-webhook-cache-ttl', 'authentication.webhook.cacheTTL', 'string'],
  ['authorization-webhook-cache-authorized-ttl', 'authorization.webhook.cacheAuthorizedTTL', 'string'],
  ['authorization-webhook-cache-unauthorized-ttl', 'authorization.webhook.cacheUnauthorizedTTL', 'string'],
  ['client-ca-file', 'authentication.x509.clientCAFile', 'string'],
  ['container-log-max-files', 'containerLogMaxFiles', 'integer'],
  ['container-log-max-size', 'containerLogMaxSize', 'string'],
  ['cpu-cfs-quota', 'cpuCFSQuota', 'boolean'],
  ['cpu-cfs-quota-period', 'cpuCFSQuotaPeriod', 'string'],
  ['enable-debugging-handlers', 'enableDebuggingHandlers', 'boolean'],
  ['enable-server', 'enableServer', 'boolean'],
  ['enforce-node-allocatable', 'enforceNodeAllocatable', 'names'],
  ['eviction-max-pod-grace-period', 'evictionMaxPodGracePeriod', 'integer'],
  ['eviction-minimum-reclaim', 'evictionMinimumReclaim', '='],
  ['eviction-pressure-transition-period', 'evictionPressureTransitionPeriod', 'string'],
  ['eviction-soft', 'evictionSoft', '<'],
  ['eviction-soft-grace-period', 'evictionSoftGracePeriod', '='],
  ['file-check-frequency', 'fileCheckFrequency', 'string'],
  ['image-gc-high-threshold', 'imageGCHighThresholdPercent', 'integer'],
  ['image-gc-low-threshold', 'imageGCLowThresholdPercent', 'integer'],
  ['kube-reserved', 'kubeReserved', '='],
  ['local-storage-capacity-isolation', 'localStorageCapacityIsolation', 'boolean'],
  ['minimum-image-ttl-duration', 'imageMinimumGCAge', 'string'],
  ['node-status-max-images', 'nodeStatusMaxImages', 'integer'],
  ['pod-max-pids', 'podPidsLimit', 'integer'],
  ['pods-per-core', 'podsPerCore', 'integer'],
  ['rotate-certificates', 'rotateCertificates', 'boolean'],
  ['rotate-server-certificates', 'serverTLSBootstrap', 'boolean'],
  ['seccomp-default', 'seccompDefault', 'boolean'],
  ['serialize-image-pulls', 'serializeImagePulls', 'boolean'],
  ['sync-frequency', 'syncFrequency', 'string'],
  ['system-reserved', 'systemReserved', '='],
  ['tls-cipher-suites', 'tlsCipherSuites', 'list'],
  ['tls-min-version', 'tlsMinVersion', 'string'],
];

export function addFieldFlags(command: Command): void {
  for (const [flag, path, type] of fieldFlags) {
    const description = `sets ${path} of the KubeletConfiguration`;
    if (type === 'boolean') booleanFlag(command, flag, description);
    else if (type === 'string' || type === 'integer' || type === 'names') command.option(`--${flag} <${type}>`, description);
    else listFlag(command, flag, type === 'list' ? description : `${description}: key${type}value,…`);
  }
}

/**
 * Overrides a file's fields with the flags that were given.
 * @throws ConfigError
 */
export function withFieldFlags(fields: Fields, flags: object): Fields {
  const given = new Map<string, unknown>(Object.entries(flags));
  return fieldFlags.reduce((result, [flag, path, type]) => {
    const value = given.get(flag.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase()));
    if (value === undefined || (Array.isArray(value) && value.length === 0)) return result;
    return withField(result, path.split('.'), fieldValue(flag, type, value));
  }, fields);
}

function fieldValue(flag: string, type: ValueType, value: unknown): unknown {
  if (type === 'names') return String(value).match(/[^\s,]+/g) ?? [];
  if (type === 'integer') {
    if (!/^[+-]?\d+$/.test(String(value))) throw new ConfigError(`--${flag}: "${value}" is not an integer`);
    return Number(value);
  }
  if ((type !== '=' && type !== '<') || !Array.isArray(value)) return value;
  return Object.fromEntries(
    value.map((entry: string) => {
      const parts = entry.split(type).map((part) => part.trim());
      if (parts.length !== 2 || parts.includes(''))
        throw new ConfigError(`--${flag}: invalid entry "${entry}", want key${type}value`);
      return parts;
    }),
  );
}

function withField(fields: Fields, [name = '', ...below]: readonly string[], value: unknown): Fields {
  const current = fields[name];
  return { ...fields, [name]: below.length === 0 ? value : withField(isRecord(current) ? current : {}, below, value) };
}
