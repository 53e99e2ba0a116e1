import { defaultDnsDomain, staticPodPath } from '@flotilla/cluster';
import { stringifyYaml } from '@flotilla/yaml';

/**
 * The kubeadm-style `KubeletConfiguration` for stock kubelets that join. It enables
 * `serverTLSBootstrap`, because the API server accepts only kubelet certificates signed by the
 * cluster's CA.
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
