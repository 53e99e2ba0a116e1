import { shellQuote, shellWords } from '@flotilla/base';
import { splitEndpoint } from '@flotilla/cluster';
import { isPublicAddress } from '@flotilla/system';

/** What `init` has set up. */
export interface NewControlPlane {
  /** The path of the administrator's kubeconfig. */
  readonly kubeconfig: string;
  /** The API's host and port in that kubeconfig. */
  readonly endpoint: string;
  /** The host and port at which the machines that join reach the API. It differs if only this machine resolves the endpoint. */
  readonly joinEndpoint: string;
  readonly address: string;
  readonly externalIp: string | undefined;
  readonly runsPods: boolean;
  /** The user who has called `init` with sudo. */
  readonly sudoUser: string | undefined;
  readonly joinForNodes: string;
  /** Undefined unless the cluster's keys are uploaded. */
  readonly joinForControlPlanes: string | undefined;
}

/** The text with which `init` ends: how to use the cluster, to add machines, and to release an application. */
export function nextStepsText(controlPlane: NewControlPlane): string {
  const { kubeconfig, joinForNodes, joinForControlPlanes } = controlPlane;
  const controlPlanes =
    joinForControlPlanes === undefined
      ? ''
      : `
To join additional control planes, run this on each as root. The key gives access to the cluster's CA keys, so keep it secret.
It expires within two hours; "flotilla certs upload" prints a new one.

  ${joinForControlPlanes}
`;
  return `
The control plane is up. To manage the cluster from your own account, copy the admin kubeconfig:

  mkdir -p $HOME/.kube
  sudo cp -i ${kubeconfig} $HOME/.kube/config
  sudo chown $(id -u):$(id -g) $HOME/.kube/config

In a root shell, you can use the original instead:

  export KUBECONFIG=${kubeconfig}
${controlPlanes}
To join nodes, run this on each as root. On a machine without Flotilla, write "sh install.sh" in place of "flotilla".

  ${joinForNodes}

${releaseText(controlPlane)}`;
}

function releaseText(controlPlane: NewControlPlane): string {
  const { address, externalIp, runsPods } = controlPlane;
  const publicAddress = externalIp ?? address;
  const lines = [
    'To release your Compose file, run these commands on your workstation, in your clone of Flotilla. The first overwrites site.kubeconfig.',
    'Replace PATH with the directory of your project, and SERVICE with the service that visitors should reach.',
    '',
    `  ${fetchCommand(controlPlane, publicAddress)}`,
    `  scripts/flotilla deploy -f PATH/compose.yaml --site SERVICE=${publicAddress} --kubeconfig site.kubeconfig`,
    '',
  ];

  if (!runsPods) lines.push('This machine runs no pods, so first join a node, or repeat "flotilla init" with --schedulable.');
  if (externalIp === undefined && !isPublicAddress(address))
    lines.push(
      `If your workstation cannot reach ${address}, first repeat "flotilla init" with --node-external-ip PUBLIC_ADDRESS.`,
    );
  return [...lines, '"setup/one-vm.md" in the manual continues with a domain, HTTPS and backups.'].join('\n');
}

/** Copies the kubeconfig to the workstation, with an endpoint that it can reach. If SSH fails, an existing file stays as it is. */
function fetchCommand(
  { kubeconfig, endpoint, joinEndpoint, address, sudoUser = 'root' }: NewControlPlane,
  publicAddress: string,
): string {
  const read = [...(sudoUser === 'root' ? [] : ['sudo']), 'cat', shellQuote(kubeconfig)];
  const fetch = shellWords('ssh', `${sudoUser}@${publicAddress}`, ...read);

  const { host } = splitEndpoint(endpoint);
  const joinHost = splitEndpoint(joinEndpoint).host;
  const reachable = joinHost === address ? publicAddress : joinHost;
  const edit = reachable === host ? '' : ` | sed ${shellQuote(`s,//${host}:,//${reachable}:,`)}`;
  return `config=$(${fetch}) && (umask 077; echo "$config"${edit} >site.kubeconfig)`;
}
