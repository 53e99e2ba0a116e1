import { deleteSettings, formats, httpCaller, parseSettings, saveSettings, testCall } from '@flotilla/alerts';
import type { ApiClient } from '@flotilla/client';
import type { StateDir } from '@flotilla/cluster';
import { ConfigError, systemClock } from '@flotilla/process';
import { ControlClient } from '@flotilla/supervisor';
import { Option } from 'commander';
import { addPkiFlag, type PkiFlags, stateOf } from '../backup/flags.js';
import { defineCommand, type SubcommandGroup } from '../command.js';
import { controlPlaneOf, openAsAdmin } from './control-plane.js';
import { promptUrl, readUrl } from './read-url.js';

async function asAdmin<T>(state: StateDir, work: (client: ApiClient) => Promise<T>): Promise<T> {
  const client = await openAsAdmin(state, controlPlaneOf(state).servers);
  return work(client).finally(() => client.close());
}

async function readUrls({ webhookFile, heartbeatFile }: SetFlags): Promise<Record<'webhook' | 'heartbeat', string | undefined>> {
  if (webhookFile === '-' && heartbeatFile === '-') throw new ConfigError('only one URL can come from standard input');
  const [webhook, heartbeat] = [await readUrl('webhook', webhookFile), await readUrl('heartbeat', heartbeatFile)];
  if (webhook !== undefined) return { webhook, heartbeat };
  if (!process.stdin.isTTY)
    throw new ConfigError('pass the webhook in --webhook-file or $FLOTILLA_ALERT_WEBHOOK, or run this on a terminal');
  return { webhook: await promptUrl('Webhook URL: '), heartbeat: heartbeat ?? (await promptUrl('Heartbeat URL (optional): ')) };
}

type SetFlags = PkiFlags & {
  readonly webhookFile?: string;
  readonly heartbeatFile?: string;
  readonly format?: string;
  readonly cluster: string;
  readonly includeLogs: boolean;
};

const set = defineCommand<SetFlags>({
  name: 'set',
  description: 'Send a test message to a webhook, and from then on what "flotilla why" finds; replaces all earlier settings',
  options(command) {
    addPkiFlag(command);
    command
      .option('--webhook-file <file>', 'a file with the URL, or "-" (default: $FLOTILLA_ALERT_WEBHOOK, or a prompt)')
      .option('--heartbeat-file <file>', 'a file with a URL to call every minute, or "-" (default: $FLOTILLA_ALERT_HEARTBEAT)')
      .addOption(new Option('--format <format>', 'the kind of receiver, unless its URL shows that').choices(formats))
      .option('--cluster <name>', "the cluster's name in messages", 'flotilla')
      .option('--include-logs', 'quote the output of containers, probes and hooks, which can contain secrets', false);
  },
  async run(_, flags) {
    const state = stateOf(flags);
    controlPlaneOf(state); // Throws on any other host, before a URL is read.
    const data = { ...(await readUrls(flags)), format: flags.format, cluster: flags.cluster, logs: String(flags.includeLogs) };
    const settings = parseSettings(data);

    const call = httpCaller(systemClock, process.env);
    const heartbeatFailure = settings.heartbeat && (await call({ url: settings.heartbeat }));
    if (heartbeatFailure) throw new ConfigError(`the heartbeat URL failed (${heartbeatFailure.error}); nothing was changed`);
    const failure = await call(testCall(settings, systemClock.wallMs()));
    if (failure) throw new ConfigError(`the webhook did not accept the test message (${failure.error}); nothing was changed`);

    await asAdmin(state, (client) => saveSettings(client, data));
    await new ControlClient(state).startAlerts();
    console.log(`Sent a test message in the format ${settings.format}. Alerts are on.`);
    console.log(
      settings.heartbeat
        ? 'The heartbeat URL is called every minute.'
        : 'No heartbeat URL is set, so a cluster that is entirely down sends nothing.',
    );
    return 0;
  },
});

const unset = defineCommand<PkiFlags>({
  name: 'unset',
  description: 'Stop alerts and the heartbeat, and delete their URLs',
  options: addPkiFlag,
  async run(_, flags) {
    console.log((await asAdmin(stateOf(flags), deleteSettings)) ? 'Alerts are off.' : 'Alerts were already off.');
    return 0;
  },
});

const run = defineCommand<PkiFlags>({
  name: 'run',
  description: 'Used by the supervisor: check the cluster and send the alerts',
  options: addPkiFlag,
  async run(_, flags) {
    // Standard input closes when the supervisor dies, and the next one starts its own process.
    process.stdin.once('end', () => process.exit(1)).resume();
    await (await import('./run.js')).runAlerts(stateOf(flags));
    return 0;
  },
});

export const alerts: SubcommandGroup = {
  name: 'alerts',
  description: 'Send problems and early warnings to Slack, ntfy or Alertmanager',
  subcommands: [set, unset, run],
};
