/** What `flotilla create config` writes. */
export function sampleConfig(name: string): string {
  return `# Edit this file, then run "flotilla create cluster -f FILE". The format is KubeKey's.
apiVersion: kubekey.kubesphere.io/v1alpha2
kind: Cluster
metadata:
  name: ${JSON.stringify(name)}
spec:
  # Each host needs Linux, tar, and an SSH login that is root or may use sudo. Without a release archive, it also needs Node.js 26.10 or later.
  #   address          where this machine reaches it by SSH
  #   internalAddress  where the other hosts reach it (default: address)
  #   externalAddress  its public address, for Services, Ingresses and the API's certificate
  #   port, user       default: 22, root
  #   password or privateKeyPath; with neither, ssh uses its own keys and agent
  hosts:
    - { name: node1, address: 192.0.2.11, user: ubuntu, privateKeyPath: ~/.ssh/id_ed25519 }
    - { name: node2, address: 192.0.2.12, user: ubuntu, privateKeyPath: ~/.ssh/id_ed25519 }
  # Lists of host names. "node[1:3]" is a range.
  roleGroups:
    # Three control planes survive the loss of one; two do not.
    control-plane: [node1]
    # Either all control planes, or hosts that have no other role.
    etcd: [node1]
    # A control plane runs ordinary pods only if it is listed here too.
    worker: [node1, node2]
  controlPlaneEndpoint:
    # haproxy:  each node balances over all control planes; leave address empty.
    # kube-vip: the control planes share address as a virtual IP.
    # omitted:  address is your own load balancer.
    internalLoadbalancer: haproxy
    address: ""
    port: 6443
    # The API's name. It is added to /etc/hosts on each host, unless externalDNS is true.
    domain: api.flotilla.local
    externalDNS: false
  kubernetes:
    # The cluster's name in the kubeconfig.
    clusterName: ${JSON.stringify(name)}
    # dnsDomain: cluster.local
    # maxPods: 110
    # apiserverArgs: [event-ttl=4h]
  # To use an existing etcd, remove the etcd role group. The files are read on this machine.
  # etcd:
  #   type: external
  #   external: { endpoints: ["https://192.0.2.31:2379"], caFile: ca.crt, certFile: client.crt, keyFile: client.key }
  network:
    kubePodsCIDR: 10.244.0.0/16
    kubeServiceCIDR: 10.96.0.0/16
    # Encrypts the traffic between the hosts. It is the default if a node has a public address. KubeKey has no such field.
    # wireguard: true
    # Free addresses of the control planes' subnet, for Services of type LoadBalancer. KubeKey has no such field.
    # loadBalancerAddresses: [192.0.2.200-192.0.2.220]
`;
}
