import { ConfigError, errorMessage } from '@flotilla/base';
import { openCluster } from '@flotilla/cluster';
import { type ApplicationSummary, surveyApplications } from '@flotilla/deploy/summary';
import { printWarning } from '@flotilla/process';
import {
  checkApplicationName,
  findApplication,
  type ListedRelease,
  listReleases,
  noRecordText,
  type Session,
} from '@flotilla/records';
import { Option } from 'commander';
import { defineCommand } from '../command.ts';
import { addKubeconfigFlag, type KubeconfigFlags } from '../kubeconfig-flag.ts';
import { renderReleases, renderSummaries } from './tables.ts';

type Flags = KubeconfigFlags & {
  readonly namespace?: string;
  readonly allNamespaces?: boolean;
  readonly app?: string;
  readonly summary?: boolean;
  readonly output: 'text' | 'json';
};

type Reader = Pick<Session, 'client' | 'signal'> & { readonly namespace: string };

export const releases = defineCommand<Flags>({
  name: 'releases',
  description: 'Show the health of the applications in a namespace, and the releases that "flotilla deploy" has recorded',
  options(command) {
    addKubeconfigFlag(command);
    command
      .option('-n, --namespace <name>', "namespace (default: the context's)")
      .addOption(
        new Option('-A, --all-namespaces', 'the applications of all namespaces; implies --summary').conflicts('namespace'),
      )
      .option('--app <name>', 'only this application', checkApplicationName)
      .option('--summary', 'only the state of each application, without its earlier releases')
      .addOption(
        new Option('-o, --output <format>', 'json lists the releases with their objects and full digests, or else the --summary')
          .choices(['text', 'json'])
          .default('text'),
      );
  },
  async run(_, flags) {
    const client = await openCluster(flags);
    try {
      const reader = { client, namespace: flags.namespace ?? client.defaultNamespace, signal: new AbortController().signal };
      if (flags.summary || flags.allNamespaces) await printSummary(reader, flags);
      else if (flags.output === 'json') await printReleasesAsJson(reader, flags);
      else await printBoth(reader, flags);
      return 0;
    } finally {
      await client.close();
    }
  },
});

async function summarize(
  { client, namespace, signal }: Reader,
  { app, allNamespaces }: Flags,
): Promise<readonly ApplicationSummary[]> {
  const { applications, isHidden, skipped, snapshot } = await surveyApplications(client, {
    namespace: allNamespaces ? undefined : namespace,
    signal,
  });
  const scope = allNamespaces ? 'all namespaces' : `namespace ${namespace}`;
  if (isHidden) throw new ConfigError(`cannot list the applications of ${scope}; name a namespace that you may read with -n`);
  if (snapshot.isIncomplete) for (const subject of skipped) printWarning(`not checked: ${subject}`);
  return applications.map(({ summary }) => summary).filter(({ name }) => name === (app ?? name));
}

async function printSummary(reader: Reader, flags: Flags): Promise<void> {
  const summaries = await summarize(reader, flags);
  if (summaries.length === 0 && !flags.allNamespaces) await reportNone(reader, flags);

  if (flags.output === 'json') console.log(JSON.stringify(summaries, undefined, 2));
  else if (summaries.length > 0) console.log(renderSummaries(summaries, flags.allNamespaces === true));
  else if (flags.allNamespaces) printWarning('no application was found');
}

async function printReleasesAsJson(reader: Reader, flags: Flags): Promise<void> {
  const listed = await readReleases(reader, flags);
  console.log(JSON.stringify(listed, undefined, 2));
  if (listed.length === 0) await reportNone(reader, flags);
}

/** Each part is printed even if the other cannot be read, because the way back needs the releases most when the cluster is unhealthy. */
async function printBoth(reader: Reader, flags: Flags): Promise<void> {
  const [state, history] = await Promise.allSettled([summarize(reader, flags), readReleases(reader, flags)]);
  const summaries = state.status === 'fulfilled' ? state.value : [];
  const listed = history.status === 'fulfilled' ? history.value : [];
  const tables = [
    ...(summaries.length > 0 ? [renderSummaries(summaries, false)] : []),
    ...(listed.length > 0 ? [renderReleases(listed)] : []),
  ];
  if (tables.length > 0) console.log(tables.join('\n\n'));

  if (history.status === 'rejected') {
    if (summaries.length === 0 || !(history.reason instanceof ConfigError)) throw history.reason;
    printWarning(history.reason.message);
  }
  if (state.status === 'rejected') printWarning(`the applications' health could not be checked: ${errorMessage(state.reason)}`);
  if (tables.length === 0) await reportNone(reader, flags);
}

async function readReleases(reader: Reader, { app }: Flags): Promise<readonly ListedRelease[]> {
  const { releases: listed, warnings } = await listReleases(reader, app);
  for (const warning of warnings) printWarning(warning);
  return listed;
}

/** @throws ConfigError if an application was named */
async function reportNone(reader: Reader, { app }: Flags): Promise<void> {
  if (app !== undefined) await findApplication(reader, app);
  printWarning(await noRecordText(reader, reader.namespace));
}
