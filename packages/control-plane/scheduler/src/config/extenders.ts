import { type ConnectionOptions, createSecureContext } from 'node:tls';
import { errorMessage } from '@flotilla/base';
import { parseDuration } from '@flotilla/process';
import { isExtendedResource } from '@flotilla/scheduling';
import { readLimited } from '@flotilla/system';

/** An entry of `extenders` in a KubeSchedulerConfiguration. An empty verb means that the extender lacks that step. */
export interface ExtenderConfig {
  readonly urlPrefix: string;
  readonly filterVerb: string;
  readonly prioritizeVerb: string;
  readonly preemptVerb: string;
  readonly bindVerb: string;
  readonly weight: number;
  /** If true, requests have node names and pod UIDs instead of whole objects. */
  readonly nodeCacheCapable: boolean;
  /** If true, a pod is scheduled without the extender while it fails. */
  readonly ignorable: boolean;
  /** If not empty, the extender gets only pods that use one of these resources. */
  readonly managedResources: readonly { readonly name: string; readonly ignoredByScheduler: boolean }[];
  readonly timeoutMs: number;
  readonly tls: ConnectionOptions;
}

const defaultTimeoutMs = 5_000;
const emptyExtender = {
  urlPrefix: '',
  filterVerb: '',
  prioritizeVerb: '',
  preemptVerb: '',
  bindVerb: '',
  weight: 0,
  nodeCacheCapable: false,
  ignorable: false,
  managedResources: [] as readonly unknown[],
  httpTimeout: '0s',
  enableHTTPS: false,
  tlsConfig: {},
};
const emptyTls = {
  insecure: false,
  serverName: '',
  caFile: '',
  caData: '',
  certFile: '',
  certData: '',
  keyFile: '',
  keyData: '',
};

/** @throws Error naming the invalid field */
export function readExtenders(given: unknown): readonly ExtenderConfig[] {
  if (!Array.isArray(given)) throw new Error('extenders: want a list');
  const extenders = given.map((entry, index) => {
    try {
      return readExtender(entry);
    } catch (error) {
      throw new Error(`extenders[${index}]: ${errorMessage(error)}`);
    }
  });
  if (extenders.filter(({ bindVerb }) => bindVerb !== '').length > 1) throw new Error('extenders: only one may have a bindVerb');
  const names = extenders.flatMap(({ managedResources }) => managedResources.map(({ name }) => name));
  for (const [index, name] of names.entries()) {
    if (!isExtendedResource(name)) throw new Error(`extenders: "${name}" is not an extended resource such as example.com/gpu`);
    if (names.indexOf(name) < index) throw new Error(`extenders: "${name}" is in managedResources twice`);
  }
  return extenders;
}

function readExtender(given: unknown): ExtenderConfig {
  const { httpTimeout, enableHTTPS, tlsConfig, managedResources, ...rest } = withDefaults(given, emptyExtender);
  if (!/^https?:\/\//.test(rest.urlPrefix) || !URL.canParse(rest.urlPrefix))
    throw new Error('urlPrefix: want an http or https URL');
  if (rest.prioritizeVerb !== '' && rest.weight <= 0) throw new Error('prioritizeVerb needs a positive weight');
  const timeoutMs = Math.ceil(parseDuration(httpTimeout)) || defaultTimeoutMs;
  if (timeoutMs < 0) throw new Error('httpTimeout must not be negative');
  const tls = readTls(tlsConfig);
  // kube-scheduler silently skips verification in this case.
  if (enableHTTPS && rest.urlPrefix.startsWith('https:') && tls.ca === undefined && tls.rejectUnauthorized)
    throw new Error('enableHTTPS needs tlsConfig.caFile or caData, or tlsConfig.insecure to skip verification');
  const resources = managedResources.map((resource) => withDefaults(resource, { name: '', ignoredByScheduler: false }));
  return { ...rest, managedResources: resources, timeoutMs, tls };
}

function readTls(given: unknown): ConnectionOptions {
  const fields = withDefaults(given, emptyTls);
  const tls: ConnectionOptions = { rejectUnauthorized: !fields.insecure };
  if (fields.serverName !== '') tls.servername = fields.serverName;
  for (const part of ['ca', 'cert', 'key'] as const) {
    if (fields[`${part}Data`] !== '') tls[part] = Buffer.from(fields[`${part}Data`], 'base64').toString();
    else if (fields[`${part}File`] !== '') tls[part] = readLimited(fields[`${part}File`]).toString();
  }
  if (fields.insecure && tls.ca !== undefined) throw new Error('tlsConfig.insecure cannot be combined with a CA');
  if ((tls.cert === undefined) !== (tls.key === undefined)) throw new Error('tlsConfig needs both a certificate and its key');
  if (tls.cert !== undefined) createSecureContext(tls); // fails at startup if the pair is invalid
  return tls;
}

/** Checks that a mapping has only the fields of `defaults`, with their types, and fills in the missing ones. */
function withDefaults<T extends Readonly<Record<string, unknown>>>(given: unknown, defaults: T): T {
  const typeOf = (value: unknown) => {
    if (Array.isArray(value)) return 'list';
    return typeof value === 'object' ? 'mapping' : typeof value;
  };
  if (typeOf(given) !== 'mapping') throw new Error('want a mapping');
  const entries = Object.entries(given ?? {}).filter(([, value]) => value !== null);
  for (const [name, value] of entries) {
    if (!Object.hasOwn(defaults, name)) throw new Error(`unknown field "${name}"`);
    if (typeOf(value) !== typeOf(defaults[name])) throw new Error(`${name}: want a ${typeOf(defaults[name])}`);
  }
  return { ...defaults, ...Object.fromEntries(entries) };
}
