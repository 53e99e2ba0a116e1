import { ConfigError } from '@flotilla/base';

export const formats = ['slack', 'ntfy', 'alertmanager'] as const;
type Format = (typeof formats)[number];

/** The settings as the Secret has them, decoded. */
export type SettingsData = Readonly<Record<string, string | undefined>>;

export interface Settings {
  readonly webhook: URL;
  readonly format: Format;
  readonly heartbeat: URL | undefined;
  /** The cluster's name in messages. */
  readonly cluster: string;
  /** Whether messages may quote what containers and hooks print. */
  readonly includesLogs: boolean;
}

const keys = ['webhook', 'format', 'heartbeat', 'cluster', 'logs'];
const alertsPath = '/api/v2/alerts';

/** @throws ConfigError, which quotes no value */
export function parseSettings(data: SettingsData): Settings {
  const { webhook: text = '', heartbeat, cluster = 'flotilla', logs = 'false' } = data;
  if (Object.keys(data).some((key) => !keys.includes(key))) throw new ConfigError(`the only settings are ${keys.join(', ')}`);
  const webhook = parseUrl(text, 'webhook');
  const format = formats.find((known) => known === (data['format'] ?? formatOf(webhook)));
  if (format === undefined) throw new ConfigError(`the webhook's format is unknown; set --format to ${formats.join(', ')}`);
  if (format === 'ntfy' && !/\/[\w-]{1,64}$/.test(webhook.pathname))
    throw new ConfigError("an ntfy URL must end with the topic: up to 64 letters, digits, '-' and '_'");
  if (format === 'alertmanager' && !webhook.pathname.endsWith(alertsPath))
    webhook.pathname = webhook.pathname.replace(/\/$/, '') + alertsPath;
  if (!/^[\w.-]{1,63}$/.test(cluster))
    throw new ConfigError("the cluster's name must be up to 63 letters, digits, '.', '-' and '_'");
  if (logs !== 'true' && logs !== 'false') throw new ConfigError('the setting "logs" must be true or false');
  return {
    webhook,
    format,
    heartbeat: heartbeat === undefined ? undefined : parseUrl(heartbeat, 'heartbeat'),
    cluster,
    includesLogs: logs === 'true',
  };
}

/**
 * Applies changes to the saved settings. What they leave undefined stays, and `null` removes a setting.
 * @throws ConfigError for an invalid webhook
 */
export function changedSettings(saved: SettingsData, changes: Readonly<Record<string, string | null | undefined>>): SettingsData {
  const data = { ...saved };
  // The saved format is that of the earlier receiver.
  const { webhook } = changes;
  if (webhook && webhook !== saved['webhook'] && formatOf(parseUrl(webhook, 'webhook')) !== undefined) delete data['format'];

  for (const [key, value] of Object.entries(changes)) {
    if (value === null) delete data[key];
    else if (value !== undefined) data[key] = value;
  }
  return data;
}

function parseUrl(text: string, name: string): URL {
  const url = /^\s*\S+\s*$/.test(text) && URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol !== 'https:' && url?.protocol !== 'http:')
    throw new ConfigError(`the ${name} must be one URL that starts with https:// or http://`);
  return url;
}

function formatOf({ hostname, pathname }: URL): Format | undefined {
  if (pathname.endsWith(alertsPath)) return 'alertmanager';
  if (hostname.startsWith('ntfy.')) return 'ntfy';
  return hostname === 'hooks.slack.com' ? 'slack' : undefined;
}
