import type { ContainerRuntime } from '@flotilla/runtimes';
import { readPolicyEnforcement } from '@flotilla/system';

/**
 * Returns why this node does not enforce NetworkPolicies now, with the fix.
 * @param probeResultsDir where the proxy reports it. Without one, the kubelet can only tell whether nft is installed
 */
export async function policyEnforcementProblem(
  runtime: Pick<ContainerRuntime, 'ownRoot' | 'usesBuiltInNetwork'>,
  probeResultsDir: string | undefined,
  hasNft: () => Promise<boolean> = isNftInstalled,
): Promise<string | undefined> {
  if (!runtime.ownRoot)
    return 'this node runs pods as plain processes; install iproute2, runc and nftables, and switch to containers as "flotilla doctor" says';
  // A network add-on, such as Calico, is responsible for the policies of its pods.
  if ((await runtime.usesBuiltInNetwork?.()) !== true) return undefined;

  const install = 'install nftables 1.0.6 or newer, or what "flotilla doctor" names, and restart Flotilla on this node';
  if (probeResultsDir === undefined) return (await hasNft()) ? undefined : `nft is not installed; ${install}`;

  const report = readPolicyEnforcement(probeResultsDir);
  if (report === undefined) return 'the proxy of this node has not started yet; wait for it, check it with "flotilla status"';
  return report.problem === undefined ? undefined : `${report.problem}; ${install}`;
}

async function isNftInstalled(): Promise<boolean> {
  const { findPrograms } = await import('@flotilla/runtimes/builtin');
  return findPrograms('nft').length > 0;
}
