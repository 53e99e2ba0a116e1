import { kubeconfig, openCluster } from '@flotilla/cluster';
import {
  createUserSteps,
  listUsers,
  revokeUserSteps,
  runWithoutJournal,
  type Step,
  withClient,
  withoutLocalDomain,
} from '@flotilla/machine';
import { ConfigError, durationFlag, progressPrefix } from '@flotilla/process';
import { renderColumns } from '../columns.js';
import { defineCommand, type SubcommandGroup } from '../command.js';
import { addKubeconfigFlag, type KubeconfigFlags } from '../kubeconfig-flag.js';
import { addOperationFlags, type DryRunFlags, type OperationFlags } from '../operation-flags.js';
import { runOverSsh } from '../run-over-ssh.js';
import { planSafety } from './namespace-safety.js';
import { remainingAccess } from './remaining-access.js';

type CreateFlags = KubeconfigFlags &
  OperationFlags & {
    readonly role: string;
    readonly namespace?: readonly string[];
    readonly server?: string;
    readonly ttl: number;
  };

const create = defineCommand<CreateFlags>({
  name: 'create',
  arguments: '<user>',
  description: 'Create a user or change its role, and print a kubeconfig for it',
  options(command) {
    // An empty value is kept and rejected, because dropping it would grant the role everywhere.
    const collect = (text: string, earlier: readonly string[] = []) => [...earlier, ...text.split(',')];
    command
      .requiredOption('--role <name>', 'a ClusterRole, such as view, edit, admin or cluster-admin')
      .option(
        '-n, --namespace <list>',
        'grant the role only in these namespaces, and enforce Pod Security in those without it (default: in all)',
        collect,
      )
      .option('--server <url>', 'where the user reaches the API (default: as this command does)');
    durationFlag(command, 'ttl', 'how long the kubeconfig is valid', '720h');
    addKubeconfigFlag(command);
    addOperationFlags(command);
  },
  async run([name = ''], options) {
    const { role, namespace: namespaces = [], ttl, server } = options;
    if (server !== undefined && !(server.startsWith('https://') && URL.canParse(server)))
      throw new ConfigError('--server: want https://HOST:PORT');

    if (options.filename !== undefined) {
      const flags = [`--role=${role}`, `--ttl=${ttl}ms`, ...namespaces.map((namespace) => `--namespace=${namespace}`)];
      if (server !== undefined) flags.push(`--server=${server}`);
      return runOverSsh(options.filename, options, ['user', 'create', name, ...flags]);
    }

    return withClient(openCluster(options), async (client) => {
      const { servers, ca = '' } = client.transport.connection;
      const serverUrl = server ?? withoutLocalDomain(servers[0] ?? '');
      // The names are unique, so that the kubeconfigs of several clusters can be merged.
      const cluster = new URL(serverUrl).host;
      const context = `${name}@${cluster}`;

      const steps = await createUserSteps(client, { name, role, namespaces }, ttl, ({ token, expirationTimestamp }) => {
        const text = kubeconfig({
          serverUrl,
          userName: context,
          context,
          cluster,
          caCert: ca,
          pair: { token },
          namespace: namespaces[0],
        });
        process.stdout.write(`# Valid until ${expirationTimestamp}.\n${text}`);
      });

      // Standard output is the kubeconfig. With --filename, SSH forwards only the progress lines of standard error.
      const notify = (text: string) => console.error(process.stderr.isTTY ? text : progressPrefix + text);
      const safety = await planSafety(client, { name, role, namespaces }, notify);
      for (const warning of safety.warnings) notify(`Warning: ${warning}`);
      return runUserSteps([...safety.steps, ...steps], options);
    });
  },
});

const list = defineCommand<KubeconfigFlags>({
  name: 'list',
  description: 'List the users, with their roles and when their last kubeconfig expires',
  options: addKubeconfigFlag,
  async run(_, options) {
    const users = await withClient(openCluster(options), listUsers);
    const rows = users.map(({ name, role, namespaces, expires }) => ({
      NAME: name,
      ROLE: role || '<none>',
      NAMESPACES: namespaces.join() || '<none>',
      EXPIRES: expires || '<none>',
    }));
    console.log(rows.length === 0 ? 'No users; create one with "flotilla user create".' : renderColumns(rows));
    return 0;
  },
});

const revoke = defineCommand<KubeconfigFlags & OperationFlags>({
  name: 'revoke',
  arguments: '<user>',
  description: 'Delete a user, so that its kubeconfigs fail and its sessions end, and list the access that may remain',
  options(command) {
    addKubeconfigFlag(command);
    addOperationFlags(command);
  },
  async run([name = ''], options) {
    if (options.filename !== undefined) return runOverSsh(options.filename, options, ['user', 'revoke', name]);
    await withClient(openCluster(options), async (client) => {
      const steps = await revokeUserSteps(client, name);
      const grant = (await listUsers(client)).find((user) => user.name === name);
      await runUserSteps(steps, options);
      if (options.dryRun) return;

      console.log(`user "${name}" revoked`);
      if (grant === undefined) return;
      for (const line of await remainingAccess(client, grant)) console.log(line);
    });
    return 0;
  },
});

/** Keeps no journal: these commands need no state directory, and a revocation must not wait for another operation. */
async function runUserSteps(steps: readonly Step[], { dryRun }: DryRunFlags): Promise<number> {
  await runWithoutJournal(steps, { print: console.log, dryRun });
  return 0;
}

export const user: SubcommandGroup = {
  name: 'user',
  description: 'Revocable kubeconfigs for people: create, list, revoke',
  subcommands: [create, list, revoke],
};
