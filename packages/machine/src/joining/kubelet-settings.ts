import { defaultDnsDomain, staticPodPath } from '@flotilla/cluster';
import { stringifyYaml } from '@flotilla/yaml';

/**
 * The `KubeletConfiguration` with which a kubelet of Kubernetes' own joins, as kubeadm makes it. Its certificate is the cluster's: the API server
 * talks to no kubelet that anybody else vouches for.
 */
export function kubeletSettings(dnsAddress: string, clusterDomain = defaultDnsDomain): string {
  return stringifyYaml({
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    authentication: {
      anonymous: { enabled: false },
      webhook: { enabled: true },
      x509: { clientCAFile: '/etc/kubernetes/pki/ca.crt' },
    },
    authorization: { mode: 'Webhook' },
    cgroupDriver: 'systemd',
    clusterDNS: [dnsAddress],
    clusterDomain,
    rotateCertificates: true,
    serverTLSBootstrap: true,
    staticPodPath,
  });
}
