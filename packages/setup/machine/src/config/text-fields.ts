import { flagSections } from '@flotilla/cluster';

/** The fields whose values, or whose items, are text. */
const textFields = `certSANs clusterName dnsDomain token certificateKey name description
  clusterDomain providerID reservedSystemCPUs containerLogMaxSize hostnameOverride`.split(/\s+/);

/** The maps of text, and kubeadm's lists of names and values. */
const textMaps = [
  ...flagSections.keys(),
  ...`extraArgs kubeletExtraArgs taints registerWithTaints kubeReserved systemReserved qosReserved evictionHard evictionSoft
      evictionMinimumReclaim cpuManagerPolicyOptions topologyManagerPolicyOptions`.split(/\s+/),
];

/** Whether a value of the settings or of kubeadm's documents stays as it is typed, although YAML would read `1.30` as a number. */
export function isTextField(path: readonly string[]): boolean {
  return textFields.includes(path.at(-1) ?? '') || textMaps.includes(path.at(-2) ?? '');
}
