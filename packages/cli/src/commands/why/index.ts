import { hasReason, type Persisted, resourceTypes } from '@flotilla/api';
import { errorMessage, within } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { openCluster, StateDir } from '@flotilla/cluster';
import { ConfigError, systemClock } from '@flotilla/process';
import { whereApplicationsAre } from '@flotilla/records';
import {
  diagnose,
  diagnoseApplication,
  diagnoseCluster,
  diagnoseConnection,
  type Report,
  renderReport,
  renderWarnings,
} from '@flotilla/why';
import { withSelectedCluster } from '../../cluster-name.ts';
import { findResource } from '../../find-resource.ts';
import { renderColumns } from '../columns.ts';
import { defineCommand } from '../command.ts';
import { hostWarnings } from '../host-warnings.ts';
import { addKubeconfigFlag, type KubeconfigFlags } from '../kubeconfig-flag.ts';
import { withMachineState } from './machine-state.ts';

type Flags = KubeconfigFlags & {
  readonly namespace?: string;
  readonly app?: string;
  readonly to?: string;
  readonly scores?: boolean;
  readonly output: string;
};

const partial = { isPartialUseful: true } as const;
/** How long to wait for the check that a namespace exists: as long as the report waits for its own requests. */
const namespaceCheckMs = 25_000;

export const why = defineCommand<Flags>({
  name: 'why',
  arguments: '[object] [name]',
  description: 'Name the cause of a problem and its fix: flotilla why, why deploy/web, why pod/a --to svc/b:80',
  options(command) {
    addKubeconfigFlag(command);
    command
      .option('-n, --namespace <name>', "the object's namespace; without an object, check only this namespace")
      .option('--app <name>', 'check an application of "flotilla deploy"')
      .option('--to <service>', 'check the connection from a pod to svc/NAME[.NAMESPACE][:PORT]')
      .option('--scores', "show the scheduler's result for a pod on each node")
      .option('-o, --output <format>', 'text or json', 'text');
  },
  async run([first, second], flags) {
    if (flags.output !== 'text' && flags.output !== 'json')
      throw new ConfigError(`unknown output format "${flags.output}"; use text or json`);

    if (flags.app !== undefined && first !== undefined) throw new ConfigError('name either an object or --app, but not both');

    const isWholeCluster = first === undefined && flags.namespace === undefined && flags.app === undefined;
    const state = new StateDir(flags.stateDir);
    const warnings = (isWholeCluster ? hostWarnings(state, systemClock.wallMs(), flags.kubeconfig) : []).map((warning) => ({
      ...warning,
      fix: withSelectedCluster(warning.fix, flags.selection),
    }));

    let client: ApiClient | undefined;
    const openAndDiagnose = async () => {
      try {
        client = await openCluster(flags);
      } catch (error) {
        if (!isWholeCluster || flags.kubeconfig !== undefined) throw error;
        const { reportOnWorker } = await import('./on-worker.ts');
        // If this fails too, the first error says where to run the command.
        const ofWorker = await reportOnWorker(state).catch(() => undefined);
        if (ofWorker === undefined) throw error;
        return ofWorker;
      }
      const opened = client;
      const ask = () => reportOn(opened, second === undefined ? first : `${first}/${second}`, flags);
      if (flags.kubeconfig !== undefined) return ask();
      return (await import('./with-hosts.ts')).reportWithHosts(opened, state, ask, isWholeCluster);
    };

    try {
      const report = await (flags.kubeconfig === undefined
        ? withMachineState(state, flags.selection, openAndDiagnose)
        : openAndDiagnose());
      warnings.push(...(report.warnings ?? []));
      const text = renderReport(report).flatMap((piece) => (typeof piece === 'string' ? [piece] : ['', renderColumns(piece)]));
      console.log(
        flags.output === 'json'
          ? JSON.stringify(isWholeCluster ? { ...report, warnings } : report, undefined, 2)
          : text.join('\n'),
      );
      return report.checkedNothing === true || report.incomplete === true ? 1 : 0;
    } finally {
      if (flags.output === 'text') for (const line of renderWarnings(warnings)) console.error(line);
      await client?.close();
    }
  },
});

async function reportOn(client: ApiClient, object: string | undefined, flags: Flags): Promise<Report> {
  const [, kind = 'pods', name] = /^(?:([^/]+)\/)?([^/]+)$/.exec(object ?? '') ?? [];
  if (object !== undefined && name === undefined)
    throw new ConfigError(`"${object}" is not an object; use KIND/NAME, such as deploy/web`);

  const type = name === undefined ? undefined : await findResource(client, kind);
  if ((flags.to !== undefined || flags.scores) && type?.plural !== 'pods')
    throw new ConfigError(`${flags.scores ? '--scores' : '--to'} needs a pod: flotilla why pod/NAME`);
  if (flags.to !== undefined && flags.scores) throw new ConfigError('--to and --scores cannot be combined');

  const namespace = flags.namespace ?? client.defaultNamespace;
  if (flags.app !== undefined) return reportOnApplication(client, namespace, flags.app);
  if (type === undefined || name === undefined) return reportOnCluster(client, flags.namespace);
  if (flags.to !== undefined) return reportOnConnection(client, namespace, name, flags.to);
  const found: Persisted = await client.resource(type).get(name, type.namespaced ? { namespace } : {});
  return diagnose(client, type, found, {
    ...partial,
    placement: flags.scores ? 'always' : 'unschedulable',
    includesTraffic: true,
  });
}

async function reportOnCluster(client: ApiClient, namespace: string | undefined): Promise<Report> {
  const [gap, report] = await Promise.all([
    namespace === undefined ? undefined : checkNamespace(client, namespace),
    diagnoseCluster(client, { ...partial, namespace }),
  ]);
  return gap === undefined ? report : { ...report, skipped: [...report.skipped, gap], incomplete: true };
}

/**
 * Keeps a typo from being reported as healthy. A user who may not read the namespace may still read the objects in it.
 * @returns what could not be checked, if the request failed
 */
async function checkNamespace(client: ApiClient, namespace: string): Promise<string | undefined> {
  const read = (signal: AbortSignal) => client.resource(resourceTypes.namespaces).get(namespace, { signal });
  try {
    await within(client.clock, namespaceCheckMs, read, 'the API did not respond in time');
    return undefined;
  } catch (error) {
    if (hasReason(error, 'NotFound')) throw error;
    return hasReason(error, 'Forbidden') ? undefined : `whether namespace ${namespace} exists: ${errorMessage(error)}`;
  }
}

async function reportOnApplication(client: ApiClient, namespace: string, name: string): Promise<Report> {
  const report = await diagnoseApplication(client, { namespace, name }, partial);
  if (report !== undefined) return report;
  const where = await whereApplicationsAre({ client, signal: new AbortController().signal }, namespace, name);
  const advice = where || '; "flotilla releases" lists the applications, and -n chooses another namespace';
  throw new ConfigError(`namespace ${namespace} has no objects of an application "${name}" that you may read${advice}`);
}

async function reportOnConnection(client: ApiClient, namespace: string, podName: string, to: string): Promise<Report> {
  const [, service, other = namespace, port] =
    /^(?:(?:svc|services?)\/)?([a-z0-9-]+)(?:\.([a-z0-9-]+))?(?::([a-z0-9-]+))?$/.exec(to) ?? [];
  if (service === undefined) throw new ConfigError(`--to "${to}" is not a Service; use svc/NAME[.NAMESPACE][:PORT]`);

  const pod = await client.resource(resourceTypes.pods).get(podName, { namespace });
  return diagnoseConnection(
    client,
    pod,
    {
      namespace: other,
      name: service,
      port: /^\d+$/.test(port ?? '') ? Number(port) : port,
    },
    partial,
  );
}
