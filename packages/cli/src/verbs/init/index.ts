import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isRecord } from '@flotilla/api';
import { listFlag, systemClock } from '@flotilla/process';
import { addonsEverywhere, applyAddons } from '../../addons/addons.js';
import { printWarnings } from '../../checks/report.js';
import { parseToken, readTtl } from '../../joining/bootstrap-token.js';
import { parseCertificateKey } from '../../joining/certificate-key.js';
import { readSettings, type SettingsFlags } from '../../joining/cluster-settings.js';
import { noImages } from '../../joining/config-fields.js';
import { type KubeadmConfig, listAt, readConfigFile, textAt } from '../../joining/config-file.js';
import { connectAsAdmin, withClient } from '../../machine/api.js';
import { controlPlaneReady, nodeReady } from '../../machine/come-up.js';
import { configureMachine } from '../../machine/configure-machine.js';
import { joinCommand } from '../../machine/join-command.js';
import { tokenTtlMs } from '../../machine/limits.js';
import { addMachineFlags, type MachineFlags, readMachineOptions } from '../../machine/machine-options.js';
import { machineChecks, refuseOtherCluster, runChecks } from '../../machine/preflight.js';
import {
  createToken,
  markControlPlane,
  nodeToken,
  openForMachines,
  uploadCertificates,
  uploadSettings,
} from '../../machine/publish.js';
import { startService } from '../../machine/service.js';
import { StoreMembers } from '../../machine/store-members.js';
import { certificateNames } from '../../pki/cluster-pki.js';
import { StateDir } from '../../state-dir.js';
import type { Host } from '../../topology/cluster.js';
import { clusterOf, controlPlaneTaint, type Machine, machineProcesses } from '../../topology/machine.js';
import type { Verb } from '../verb.js';

type Flags = MachineFlags &
  SettingsFlags & {
    readonly token?: string;
    readonly tokenTtl?: string;
    readonly certificateKey?: string;
    readonly uploadCerts: boolean;
  };

const nothing: KubeadmConfig = { cluster: {}, init: {}, join: {} };
const say = (line: string) => console.log(line);

export const init: Verb = {
  name: 'init',
  description: 'Make this machine the first control plane of a new cluster; run again, it goes on where it was interrupted',
  options(command) {
    addMachineFlags(command);
    command
      .option(
        '--control-plane-endpoint <host:port>',
        'where all machines reach the API, now and later: a load balancer, a virtual address or a DNS name (default: this machine)',
      )
      .option(
        '--virtual-ip <address>',
        'a free address of this network that one of the control planes has at any time; the endpoint, if none is named',
      )
      .option('--pod-network-cidr <range>', 'addresses of pods (default: 10.244.0.0/16)')
      .option('--service-cidr <range>', 'addresses of Services (default: 10.96.0.0/16)')
      .option('--image-repository <registry>', `accepted for kubeadm compatibility: ${noImages}`)
      .option('--token-ttl <duration>', 'how long it is good for; 0: for ever (default: 24h)')
      .option('--token <token>', 'the token that machines join with (default: a new one)')
      .option('--certificate-key <key>', 'what encrypts the certificates for further control planes (default: a new one)')
      .option('--no-upload-certs', 'keep the certificates on this machine: then no other can become a control plane')
      .option('--upload-certs', 'the default, for those who are used to it');
    listFlag(command, 'apiserver-cert-extra-sans', "further names and addresses in the API server's certificate");
  },
  async run(_, given) {
    const flags = given as unknown as Flags; // those above
    const state = new StateDir(flags.stateDir);
    const config = flags.config === undefined ? nothing : readConfigFile(flags.config);
    if (given['imageRepository'] !== undefined) console.error(`Warning: --image-repository is ignored: ${noImages}`);
    const machine = firstMachine(flags, config);
    const token = flags.token ?? configured(config, 'token');
    if (token !== undefined) parseToken(token);
    const certificateKey = flags.certificateKey ?? textAt(config.init, 'certificateKey') ?? randomBytes(32).toString('hex');
    const key = parseCertificateKey(certificateKey);
    const { pki, data } = state;
    const specs = machineProcesses(machine, { pki, data });

    say('[preflight] Running pre-flight checks');
    refuseOtherCluster(state, machine);
    await runChecks(machineChecks(state, machine, specs), readMachineOptions(flags, config.init).ignored, say);
    const cluster = clusterOf(machine);
    const { ensureStatePki } = await import('../../pki/ensure-state-pki.js');
    const written = await ensureStatePki(state, cluster, systemClock.wallMs());
    say(`[certs] ${written} certificates, keys and kubeconfig files written to "${pki}"; what was there and good stays`);
    await configureMachine(state, machine);
    say(`[control-plane] ${specs.map(({ name }) => name).join(', ')} run by ${await startService(state)}`);

    return withClient(connectAsAdmin(pki), async (client) => {
      say('[wait-control-plane] Waiting for the API server');
      await controlPlaneReady(state, client);
      const { settings, host, taints } = machine;
      await uploadSettings(client, settings);
      say('[upload-config] Storing the configuration used in ConfigMap "kubeadm-config" in the "kube-system" Namespace');
      if (flags.uploadCerts) {
        await uploadCertificates(client, pki, key);
        say('[upload-certs] Storing the certificates in Secret "kubeadm-certs" in the "kube-system" Namespace');
      }
      await nodeReady(state, client, host.name);
      await markControlPlane(client, host.name, taints);
      say(
        `[mark-control-plane] The node ${host.name} is a control plane${taints.length > 0 ? `, with the taints [${taints.join(' ')}]` : ''}`,
      );
      await openForMachines(client, settings, pki);
      const options = nodeToken(
        'The default bootstrap token generated by "flotilla init".',
        readTtl('--token-ttl', flags.tokenTtl ?? configured(config, 'ttl')) ?? tokenTtlMs,
      );
      const usable = await createToken(client, token, options);
      say('[bootstrap-token] Machines can join with a token, and get their certificates by themselves');
      await applyAddons(client, cluster, pki, addonsEverywhere(await controlPlanes(host, pki)));
      say('[addons] Applied essential addons: cluster DNS, metrics, ingress, volumes');
      const authority = readFileSync(join(pki, `${certificateNames.ca}.crt`), 'utf8');
      const command = (...more: [] | [string]) => joinCommand(settings.controlPlaneEndpoint, usable, authority, ...more);
      await printWarnings(state, say);
      say(goodbye(state.kubeconfig, command(), flags.uploadCerts ? command(certificateKey) : undefined));
      return 0;
    });
  },
};

/** Others may have joined since this was run first. */
async function controlPlanes(host: Host, pki: string): Promise<readonly Host[]> {
  const members = new StoreMembers([host.address], pki);
  return members.hosts().finally(() => members.close());
}

function firstMachine(flags: Flags, config: KubeadmConfig): Machine {
  const { host, bindPort, runtime, taints = [controlPlaneTaint], kubeletArgs } = readMachineOptions(flags, config.init);
  const settings = readSettings(flags, config, bindPort === undefined ? host.address : `${host.address}:${bindPort}`);
  return { host, bindPort, controlPlane: true, settings, runtime, taints, kubeletArgs };
}

/** A field of the first token that the file has. */
function configured({ init: fields }: KubeadmConfig, field: string): string | undefined {
  const [first] = listAt(fields, 'bootstrapTokens').filter(isRecord);
  return first === undefined ? undefined : textAt(first, field);
}

function goodbye(kubeconfig: string, forNodes: string, forControlPlanes: string | undefined): string {
  const controlPlanes =
    forControlPlanes === undefined
      ? ''
      : `
Further control planes join with this, as root, within two hours; then "flotilla certs upload" prints a new key. Whoever has the key can
read the cluster's authorities: keep it secret.

  ${forControlPlanes}
`;
  return `
The control plane is up. To use it as an ordinary user:

  mkdir -p $HOME/.kube
  sudo cp -i ${kubeconfig} $HOME/.kube/config
  sudo chown $(id -u):$(id -g) $HOME/.kube/config

or as root:

  export KUBECONFIG=${kubeconfig}
${controlPlanes}
Nodes join with this, as root:

  ${forNodes}`;
}
