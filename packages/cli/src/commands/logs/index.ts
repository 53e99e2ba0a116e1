import { pipeline } from 'node:stream/promises';
import { hasReason, resourceTypes } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { type ApiClient, resourcePath } from '@flotilla/client';
import { openCluster } from '@flotilla/cluster';
import { ConfigError, parseDuration } from '@flotilla/process';
import { defineCommand } from '../command.js';
import { addKubeconfigFlag, type KubeconfigFlags } from '../kubeconfig-flag.js';
import { type LogSearch, searchLogs } from './search-logs.js';

type LogFlags = KubeconfigFlags & {
  readonly namespace?: string;
  readonly container?: string;
  readonly selector?: string;
  readonly since?: string;
  readonly grep?: string;
  readonly tail?: string;
  readonly follow: boolean;
  readonly previous: boolean;
};

export const logs = defineCommand<LogFlags>({
  name: 'logs',
  arguments: '[pod]',
  description:
    "Print a container's output, or search those of many pods, including deleted ones: flotilla logs -l app=web --since 1h --grep TEXT",
  options(command) {
    addKubeconfigFlag(command);
    command
      .option('-n, --namespace <name>', "namespace (default: the context's)")
      .option('-c, --container <name>', 'container name, if the pod has several')
      .option('-l, --selector <labels>', 'label selector: search the logs of all matching pods')
      .option('--since <duration>', 'only lines newer than this: 90s, 1h')
      .option('--grep <text>', 'only lines that contain this text, ignoring case')
      .option('-f, --follow', 'stream new lines', false)
      .option('-p, --previous', 'the log of the previous container instance', false)
      .option('--tail <lines>', 'only the last lines');
  },
  async run([pod], flags) {
    const isSearch = flags.selector !== undefined || flags.since !== undefined || flags.grep !== undefined;
    if (pod === undefined && flags.selector === undefined) throw new ConfigError('specify a pod, or select pods with --selector');
    if (isSearch && (flags.follow || flags.previous))
      throw new ConfigError(
        '--follow and --previous need a single pod, and cannot be combined with --selector, --since or --grep',
      );
    const client = await openCluster(flags);
    const search: LogSearch = {
      pod,
      namespace: flags.namespace ?? client.defaultNamespace,
      container: flags.container,
      selector: flags.selector ?? '',
      text: flags.grep ?? '',
      sinceMs: flags.since === undefined ? undefined : client.clock.wallMs() - durationOf(flags.since),
    };
    try {
      if (isSearch) await print(client, search, flags);
      else await copy(client, search, flags);
      return 0;
    } finally {
      await client.close();
    }
  },
});

async function print(client: ApiClient, search: LogSearch, { tail }: LogFlags): Promise<number> {
  const found = await searchLogs(client, search);
  const lines = tail === undefined ? found : found.slice(Math.max(0, found.length - Number(tail)));
  const prefix = search.pod === undefined;
  for (const { pod, container, text } of lines) console.log(prefix ? `${pod}/${container} ${text}` : text);
  return found.length;
}

/** Streams a pod's log. For a deleted pod, prints the logs that its node has retained. */
async function copy(client: ApiClient, search: LogSearch, flags: LogFlags): Promise<void> {
  const { pod = '', namespace, container } = search;
  const query = {
    container,
    tailLines: flags.tail,
    follow: flags.follow ? true : undefined,
    previous: flags.previous ? true : undefined,
  };
  try {
    const path = resourcePath(resourceTypes.pods, namespace, pod, 'log');
    const { body } = await client.stream({ method: 'GET', path, query });
    await pipeline(body, process.stdout, { end: false });
  } catch (error) {
    if (!hasReason(error, 'NotFound') || (await print(client, search, flags)) === 0) throw error;
  }
}

/** @throws ConfigError */
function durationOf(text: string): number {
  try {
    return parseDuration(text);
  } catch (error) {
    throw new ConfigError(`--since: ${errorMessage(error)}`);
  }
}
