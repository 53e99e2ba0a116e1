import { errorMessage, sleep } from '@flotilla/base';
import { createSignInLink } from '@flotilla/client/sign-in-link';
import { adminUrl, openCluster } from '@flotilla/cluster';
import { ConfigError, systemClock } from '@flotilla/process';
import { addClusterFlags, readClusterFlags } from '../cluster-flags.js';
import type { Subcommand } from '../command.js';
import { addKubeconfigFlag } from '../kubeconfig-flag.js';
import { hasExample, helloNodePort } from '../up/example.js';
import { createExampleOnce } from './example-once.js';

const pollMs = 250;
const requestMs = 2_000;
const stepMs = 120_000;
/**
 * A shorter wait for an example application that already exists, because the user may have changed it so that
 * it never responds.
 */
const existingExampleMs = 20_000;
const exec = 'docker compose exec control-plane-1 flotilla';

/** The last step of `docker compose up`. */
export const welcome: Subcommand = {
  name: 'welcome',
  description: 'Create the example in a new Compose cluster, wait until it responds, and print how to use the cluster',
  options(command) {
    addClusterFlags(command);
    addKubeconfigFlag(command);
    command
      .requiredOption('--example-url <url>', "the example's published URL")
      .requiredOption('--dashboard-url <url>', "the dashboard's published URL");
  },
  async run(_, options) {
    const cluster = readClusterFlags(options);
    const client = await openCluster(options);
    try {
      const link = await retry('the dashboard', stepMs, () => createSignInLink(client, String(options['dashboardUrl'])));
      const isNew = await retry('the API', stepMs, () => createExampleOnce(client));
      const showsExample = await retry('the API', stepMs, () => hasExample(client));
      if (showsExample) await waitForExample(`http://${cluster.apiHost}:${helloNodePort}/`, isNew);
      console.log(summary(showsExample ? String(options['exampleUrl']) : undefined, link, adminUrl(cluster)));
      return 0;
    } finally {
      await client.close();
    }
  },
};

async function waitForExample(url: string, isNew: boolean): Promise<void> {
  try {
    await retry('the example', isNew ? stepMs : existingExampleMs, () => fetch(url, { signal: AbortSignal.timeout(requestMs) }));
  } catch (error) {
    if (isNew) throw error;
    console.error(`Warning: ${errorMessage(error)}`);
  }
}

async function retry<T>(what: string, timeoutMs: number, attempt: () => Promise<T>): Promise<T> {
  const deadlineMs = systemClock.monotonicMs() + timeoutMs;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (systemClock.monotonicMs() > deadlineMs)
        throw new ConfigError(`timed out waiting for ${what}: ${errorMessage(error)}; run "${exec} why"`);
    }
    await sleep(systemClock, pollMs);
  }
}

/** Renders the usage instructions. The commands in them must be valid in both bash and PowerShell. */
function summary(exampleUrl: string | undefined, link: string, apiUrl: string): string {
  const token = '$(docker compose exec -T control-plane-1 flotilla sign-in --token)';
  return [
    'The cluster is ready.',
    ...(exampleUrl === undefined ? [] : [`Example    ${exampleUrl}`]),
    `Dashboard  ${link}`,
    `flotilla   ${exec} get pods`,
    'kubectl    docker compose cp control-plane-1:/pki/admin-external.conf kubeconfig',
    '           kubectl --kubeconfig kubeconfig get nodes',
    'curl       docker compose cp control-plane-1:/pki/ca.crt ca.crt',
    `           curl --cacert ca.crt -H "Authorization: Bearer ${token}" ${apiUrl}/api/v1/nodes`,
    'On Windows, write "curl.exe --ssl-no-revoke" for "curl".',
  ].join('\n');
}
