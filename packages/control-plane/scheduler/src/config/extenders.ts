import { type ConnectionOptions, createSecureContext } from 'node:tls';
import { ConfigError, errorMessage } from '@flotilla/base';
import type { ConfigNode } from '@flotilla/config';
import { parseDuration } from '@flotilla/process';
import { isExtendedResource } from '@flotilla/scheduling';
import { readConfigBytes } from '@flotilla/system';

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

/** @throws ConfigError naming the invalid field */
export function readExtenders(file: ConfigNode): readonly ExtenderConfig[] {
  const extenders = file.nodes('extenders').map(readExtender);
  if (extenders.filter(({ bindVerb }) => bindVerb !== '').length > 1)
    throw file.problem('extenders: only one may have a bindVerb');
  const names = extenders.flatMap(({ managedResources }) => managedResources.map(({ name }) => name));
  for (const [index, name] of names.entries()) {
    if (!isExtendedResource(name)) throw file.problem(`extenders: "${name}" is not an extended resource such as example.com/gpu`);
    if (names.indexOf(name) < index) throw file.problem(`extenders: "${name}" is in managedResources twice`);
  }
  return extenders;
}

function readExtender(node: ConfigNode): ExtenderConfig {
  const extender: ExtenderConfig = {
    urlPrefix: node.text('urlPrefix') ?? '',
    filterVerb: node.text('filterVerb') ?? '',
    prioritizeVerb: node.text('prioritizeVerb') ?? '',
    preemptVerb: node.text('preemptVerb') ?? '',
    bindVerb: node.text('bindVerb') ?? '',
    weight: node.number('weight') ?? 0,
    nodeCacheCapable: node.flag('nodeCacheCapable') ?? false,
    ignorable: node.flag('ignorable') ?? false,
    managedResources: node.nodes('managedResources').map((resource) => ({
      name: resource.text('name') ?? '',
      ignoredByScheduler: resource.flag('ignoredByScheduler') ?? false,
    })),
    timeoutMs: (node.has('httpTimeout') && Math.ceil(node.parsed('httpTimeout', parseDuration))) || defaultTimeoutMs,
    tls: readTls(node.section('tlsConfig')),
  };
  const enablesHttps = node.flag('enableHTTPS');
  node.end({ allowsNull: true });

  const { urlPrefix, prioritizeVerb, weight, timeoutMs, tls } = extender;
  if (!/^https?:\/\//.test(urlPrefix) || !URL.canParse(urlPrefix)) throw node.problem('urlPrefix: want an http or https URL');
  if (prioritizeVerb !== '' && weight <= 0) throw node.problem('prioritizeVerb needs a positive weight');
  if (timeoutMs < 0) throw node.problem('httpTimeout must not be negative');
  // kube-scheduler silently skips verification in this case.
  if (enablesHttps && urlPrefix.startsWith('https:') && tls.ca === undefined && tls.rejectUnauthorized)
    throw node.problem('enableHTTPS needs tlsConfig.caFile or caData, or tlsConfig.insecure to skip verification');
  return extender;
}

function readTls(node: ConfigNode): ConnectionOptions {
  const tls: ConnectionOptions = { rejectUnauthorized: !node.flag('insecure') };
  const serverName = node.text('serverName');
  if (serverName) tls.servername = serverName;
  for (const part of ['ca', 'cert', 'key'] as const) {
    const data = node.text(`${part}Data`);
    const file = node.text(`${part}File`);
    if (data) tls[part] = Buffer.from(data, 'base64').toString();
    else if (file) tls[part] = node.parsed(`${part}File`, readConfigBytes).toString();
  }

  if (!tls.rejectUnauthorized && tls.ca !== undefined) throw node.problem('insecure cannot be combined with a CA');
  if ((tls.cert === undefined) !== (tls.key === undefined))
    throw new ConfigError(`${node.where} needs both a certificate and its key`);
  try {
    if (tls.cert !== undefined) createSecureContext(tls);
  } catch (error) {
    throw new ConfigError(`${node.where}: ${errorMessage(error)}`);
  }
  return tls;
}
