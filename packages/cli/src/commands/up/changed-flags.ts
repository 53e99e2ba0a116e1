import { type Cluster, type Host, keepsCidrs, outsideAddress } from '@flotilla/cluster';

/**
 * What `up` must be given for `wanted` to match the cluster that exists. Certificates, Nodes and Services hold these values, so they cannot change.
 * @param renamed whether the cluster gets a new name, and with it new published addresses
 */
export function changedFlags(existing: Cluster, wanted: Cluster, renamed: boolean): string[] {
  const namespaces = existing.bridge !== undefined;
  if (namespaces !== (wanted.bridge !== undefined)) return [`--hosts=${namespaces ? 'namespaces' : 'loopback'}`];
  const address = ([first]: readonly Host[]) => first && (renamed ? first.address : outsideAddress(first));
  const rangeFlag = namespaces ? '--outside-cidr' : '--control-plane-cidr';
  const flagsOf = ({ controlPlanes, nodes, clusterCidr, serviceCidr, externalStore }: Cluster) => [
    `--control-planes=${controlPlanes.length}`,
    `--cluster-cidr=${clusterCidr}`,
    `--service-cluster-ip-range=${serviceCidr}`,
    externalStore === undefined ? 'no --etcd-servers' : `--etcd-servers=${externalStore.endpoints.join()}`,
    // The CIDR is not stored, so the message identifies it by the hosts' addresses.
    `the ${rangeFlag} that put control-plane-1 at ${address(controlPlanes)}${namespaces ? ` and node-1 at ${address(nodes)}` : ''}`,
  ];
  const { clusterCidr, serviceCidr } = existing;
  const keepsBoth = keepsCidrs(clusterCidr, wanted.clusterCidr) && keepsCidrs(serviceCidr, wanted.serviceCidr);
  const given = flagsOf(keepsBoth ? { ...wanted, clusterCidr, serviceCidr } : wanted);
  return flagsOf(existing).filter((flag) => !given.includes(flag));
}
