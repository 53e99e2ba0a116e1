import { ConfigError } from '@flotilla/base';
import type { IgnoredSetting } from './flag-table.js';

/**
 * Maps the dotted path of each field in a Kubernetes configuration file to its handling. A string names the
 * flag that the field sets, so the field is implemented, ignored or rejected like that flag. Other fields are
 * ignored with a reason, or read by the daemon itself.
 */
export type ConfigFields = Readonly<Record<string, string | { readonly ignored: string } | { readonly readByDaemon: true }>>;

/** A file such as `KubeProxyConfiguration`, which `--config` may name. */
export interface ComponentConfig {
  readonly apiVersion: string;
  readonly fields: ConfigFields;
}

export interface FlagOfField {
  readonly flag: string;
  readonly path: string;
  readonly value: string;
}

/** The handling of `clientConnection`, a section of most Kubernetes components' configuration files. */
export const clientConnectionFields: ConfigFields = {
  'clientConnection.kubeconfig': 'kubeconfig',
  'clientConnection.acceptContentTypes': { ignored: 'requests and responses use JSON' },
  'clientConnection.contentType': 'kube-api-content-type',
  'clientConnection.qps': 'kube-api-qps',
  'clientConnection.burst': 'kube-api-burst',
};

/** Maps the `leaderElection` section of a configuration file to the flags of `addLeaderElectionFlags`. */
export const leaderElectionFields: ConfigFields = {
  'leaderElection.leaderElect': 'leader-elect',
  'leaderElection.leaseDuration': 'leader-elect-lease-duration',
  'leaderElection.renewDeadline': 'leader-elect-renew-deadline',
  'leaderElection.retryPeriod': 'leader-elect-retry-period',
  'leaderElection.resourceLock': 'leader-elect-resource-lock',
  'leaderElection.resourceName': 'leader-elect-resource-name',
  'leaderElection.resourceNamespace': 'leader-elect-resource-namespace',
};

/**
 * Translates the fields of a Kubernetes configuration file into flag values.
 * @throws ConfigError for an unsupported apiVersion or an unknown field
 */
export function flagsOfConfig(
  { apiVersion, kind, ...document }: Readonly<Record<string, unknown>>,
  config: ComponentConfig,
): { readonly flags: readonly FlagOfField[]; readonly ignored: readonly IgnoredSetting[] } {
  if (apiVersion !== config.apiVersion)
    throw new ConfigError(`want a ${kind} of ${config.apiVersion}, not of ${apiVersion ?? 'an unspecified apiVersion'}`);
  const flags: FlagOfField[] = [];
  const ignored: IgnoredSetting[] = [];
  const visit = (mapping: object, prefix: string): void => {
    for (const [key, value] of Object.entries(mapping)) {
      const path = prefix + key;
      const field = Object.hasOwn(config.fields, path) ? config.fields[path] : undefined;
      if (field === undefined) {
        if (!Object.keys(config.fields).some((known) => known.startsWith(`${path}.`)))
          throw new ConfigError(`unknown field "${path}"`);
        if (value !== null && (typeof value !== 'object' || Array.isArray(value)))
          throw new ConfigError(`${path}: want a mapping`);
        visit(value ?? {}, `${path}.`);
      } else if (typeof field === 'string') {
        const holdsFalse = value === false || Object.values(value ?? {}).includes(false);
        if (holdsFalse || !isZero(value)) flags.push({ flag: field, path, value: flagText(value) });
      } else if ('ignored' in field && !isZero(value)) ignored.push({ setting: path, reason: field.ignored });
    }
  };
  visit(document, '');
  return { flags, ignored };
}

/**
 * Whether a value is a Go zero value. Configuration files written by Go programs list every field, and use
 * zero values to mean the default.
 */
function isZero(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return Object.values(value).every(isZero);
  return value === null || value === false || value === 0 || value === '' || value === '0' || value === '0s';
}

function flagText(value: unknown): string {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return String(value);
  return Object.entries(value)
    .map((entry) => entry.join('='))
    .join(',');
}
