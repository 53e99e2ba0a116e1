import { hasReason } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { ConfigError, listFlag, systemClock } from '@flotilla/process';
import { printWarnings } from '../../checks/report.js';
import { type BootstrapToken, parseToken } from '../../joining/bootstrap-token.js';
import { parseCertificateKey } from '../../joining/certificate-key.js';
import { checkEndpoint } from '../../joining/cluster-settings.js';
import { type KubeadmConfig, listAt, readConfigFile, textAt, valueAt } from '../../joining/config-file.js';
import { connect, withClient } from '../../machine/api.js';
import { clockCheck } from '../../machine/clock-check.js';
import { discoverCluster } from '../../machine/discover.js';
import { joinAsControlPlane } from '../../machine/join-as-control-plane.js';
import { joinAsNode } from '../../machine/join-as-node.js';
import { addMachineFlags, type MachineFlags, readMachineOptions } from '../../machine/machine-options.js';
import { refuseTakenName } from '../../machine/node-credentials.js';
import { machineChecks, refuseOtherCluster, runChecks } from '../../machine/preflight.js';
import { downloadSettings } from '../../machine/publish.js';
import { StateDir } from '../../state-dir.js';
import { controlPlaneTaint, type Machine, machineProcesses } from '../../topology/machine.js';
import type { Verb } from '../verb.js';

type Flags = MachineFlags & {
  readonly token?: string;
  readonly discoveryTokenCaCertHash: readonly string[];
  readonly discoveryTokenUnsafeSkipCaVerification: boolean;
  readonly controlPlane: boolean;
  readonly certificateKey?: string;
};

/** What the command line and a file say, checked before anybody is asked. */
interface JoinPlan {
  readonly endpoint: string;
  readonly token: BootstrapToken;
  readonly pins: readonly string[];
  /** Makes this machine a control plane. */
  readonly certificateKey: Buffer | undefined;
}

const nothing: KubeadmConfig = { cluster: {}, init: {}, join: {} };
const say = (line: string) => console.log(line);

export const join: Verb = {
  name: 'join',
  arguments: '[api-server-endpoint]',
  description: 'Make this machine a node, or a further control plane, of a cluster; "flotilla init" prints the command',
  options(command) {
    addMachineFlags(command);
    command
      .option('--token <token>', 'what the cluster knows this machine by until it has a certificate')
      .option('--discovery-token-unsafe-skip-ca-verification', 'trust whoever knows the token', false)
      .option('--control-plane', 'become a control plane', false)
      .option('--certificate-key <key>', 'what the certificates for control planes are encrypted with');
    listFlag(command, 'discovery-token-ca-cert-hash', "what the cluster's authority has to be: sha256:…");
  },
  async run([endpoint], given) {
    const flags = given as unknown as Flags; // those above
    const state = new StateDir(flags.stateDir);
    const config = flags.config === undefined ? nothing : readConfigFile(flags.config);
    if (config.kubelet !== undefined)
      console.error('Warning: the KubeletConfiguration is ignored: nodes use the one that was given to "flotilla init"');
    const plan = readPlan(endpoint, flags, config);
    const options = readMachineOptions(flags, config.join);

    say('[preflight] Running pre-flight checks');
    const { info, clusterMs } = await discoverCluster(plan.endpoint, plan.token, plan.pins);
    await runChecks([clockCheck(systemClock.wallMs(), clusterMs)], options.ignored, say);
    const { id, secret } = plan.token;
    // The machine can join through any control plane while the cluster's endpoint is down.
    const servers = [...new Set([info.server, `https://${plan.endpoint}`])];
    return withClient(connect({ servers, ca: info.ca, token: `${id}.${secret}` }), async (client) => {
      const settings = await readCluster(client, id);
      const controlPlane = plan.certificateKey !== undefined;
      const taints = options.taints ?? (controlPlane ? [controlPlaneTaint] : []);
      const { host, bindPort, runtime, kubeletArgs } = options;
      const machine: Machine = { host, bindPort, controlPlane, settings, runtime, taints, kubeletArgs };
      const { pki, data } = state;
      refuseOtherCluster(state, machine);
      if (state.load() === undefined) await refuseTakenName(client, host);
      await runChecks(machineChecks(state, machine, machineProcesses(machine, { pki, data })), options.ignored, say);
      if (plan.certificateKey === undefined) await joinAsNode(state, machine, { info, bootstrap: client }, say);
      else await joinAsControlPlane(state, machine, { bootstrap: client, key: plan.certificateKey }, say);
      await printWarnings(state, say);
      return 0;
    });
  },
};

function readPlan(argument: string | undefined, flags: Flags, { join: fields }: KubeadmConfig): JoinPlan {
  const endpoint = argument ?? textAt(fields, 'discovery.bootstrapToken.apiServerEndpoint');
  if (endpoint === undefined)
    throw new ConfigError(
      'name the cluster to join: "flotilla token create --print-join-command" on a control plane prints the whole command',
    );
  const text = flags.token ?? textAt(fields, 'discovery.bootstrapToken.token') ?? textAt(fields, 'discovery.tlsBootstrapToken');
  if (text === undefined) throw new ConfigError('--token is required; "flotilla token create" on a control plane makes one');
  const hashes = [...flags.discoveryTokenCaCertHash, ...listAt(fields, 'discovery.bootstrapToken.caCertHashes').map(String)];
  const pins = hashes.map((hash) => hash.toLowerCase());
  const wrong = pins.find((hash) => !/^sha256:[0-9a-f]{64}$/.test(hash));
  if (wrong !== undefined)
    throw new ConfigError(`--discovery-token-ca-cert-hash: want sha256: and 64 hexadecimal digits, not "${wrong}"`);
  const unverified =
    flags.discoveryTokenUnsafeSkipCaVerification || valueAt(fields, 'discovery.bootstrapToken.unsafeSkipCAVerification') === true;
  if (pins.length === 0 && !unverified)
    throw new ConfigError(
      '--discovery-token-ca-cert-hash is required, so that nobody can pretend to be the cluster; --discovery-token-unsafe-skip-ca-verification does without',
    );
  const keyText = flags.certificateKey ?? textAt(fields, 'controlPlane.certificateKey');
  const controlPlane = flags.controlPlane || fields['controlPlane'] !== undefined;
  if (controlPlane && keyText === undefined)
    throw new ConfigError('--control-plane needs --certificate-key; "flotilla certs upload" on a control plane prints one');
  return {
    endpoint: checkEndpoint(endpoint, 'endpoint'),
    token: parseToken(text),
    pins,
    certificateKey: controlPlane && keyText !== undefined ? parseCertificateKey(keyText) : undefined,
  };
}

async function readCluster(client: ApiClient, tokenId: string) {
  try {
    return await downloadSettings(client);
  } catch (error) {
    if (!hasReason(error, 'Unauthorized', 'Forbidden')) throw error;
    throw new ConfigError(
      `the cluster does not let the token "${tokenId}" in: it has ended, or was not made for machines; "flotilla token create" on a control plane makes a new one`,
    );
  }
}
