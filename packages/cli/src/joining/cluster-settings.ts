import { isIP } from 'node:net';
import { ConfigError } from '@flotilla/process';
import { stringify } from 'yaml';
import { parseCidr } from '../topology/addresses.js';
import { type ClusterSettings, splitEndpoint } from '../topology/machine.js';
import type { ExtraArgs } from '../topology/process-spec.js';
import { argsAt, type KubeadmConfig, listAt, parseConfig, textAt } from './config-file.js';

/** kubeadm's names of the components that take further flags, and ours. */
const components = { apiServer: 'apiserver', controllerManager: 'controller-manager', scheduler: 'scheduler' } as const;
const defaults = { podSubnet: '10.244.0.0/16', serviceSubnet: '10.96.0.0/16' } as const;
const dnsDomain = 'cluster.local';
const kubernetesVersion = 'v1.34.0';

/** What the command line says; it counts more than a file. */
export interface SettingsFlags {
  readonly controlPlaneEndpoint?: string;
  readonly podNetworkCidr?: string;
  readonly serviceCidr?: string;
  readonly apiserverCertExtraSans?: readonly string[];
  readonly virtualIp?: string;
}

/**
 * @param ownEndpoint what the endpoint is when nobody names one
 * @throws ConfigError naming the flag or field
 */
export function readSettings(flags: SettingsFlags, { cluster, kubelet }: KubeadmConfig, ownEndpoint: string): ClusterSettings {
  const podSubnet = flags.podNetworkCidr ?? textAt(cluster, 'networking.podSubnet') ?? defaults.podSubnet;
  const serviceSubnet = flags.serviceCidr ?? textAt(cluster, 'networking.serviceSubnet') ?? defaults.serviceSubnet;
  checkRange('--pod-network-cidr', podSubnet);
  checkRange('--service-cidr', serviceSubnet);
  const domain = textAt(cluster, 'networking.dnsDomain') ?? dnsDomain;
  if (domain !== dnsDomain) throw new ConfigError(`networking.dnsDomain: only ${dnsDomain} is possible, not "${domain}"`);
  const extraArgs: ExtraArgs = Object.fromEntries(
    Object.entries(components)
      .map(([field, component]) => [component, argsAt(cluster, `${field}.extraArgs`)] as const)
      .filter(([, args]) => args.length > 0),
  );
  const { virtualIp } = flags;
  if (virtualIp !== undefined && isIP(virtualIp) !== 4)
    throw new ConfigError(`--virtual-ip: "${virtualIp}" is not an IPv4 address`);
  return {
    ...(virtualIp !== undefined && { virtualIp }),
    ...(kubelet !== undefined && { kubeletConfiguration: JSON.stringify(kubelet) }),
    controlPlaneEndpoint: checkEndpoint(
      flags.controlPlaneEndpoint ?? textAt(cluster, 'controlPlaneEndpoint') ?? virtualIp ?? ownEndpoint,
      '--control-plane-endpoint',
    ),
    podSubnet,
    serviceSubnet,
    certSANs: [...new Set([...listAt(cluster, 'apiServer.certSANs').map(String), ...(flags.apiserverCertExtraSans ?? [])])],
    extraArgs,
  };
}

/** @returns it with its port @throws ConfigError */
export function checkEndpoint(text: string, flag: string): string {
  const { host, port } = splitEndpoint(text);
  const isName = /^(?=.*[a-z])[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/i.test(host);
  if ((isIP(host) !== 4 && !isName) || !Number.isInteger(port) || port < 1 || port > 65_535)
    throw new ConfigError(`${flag}: want an IPv4 address or a DNS name, and a port if it is not 6443, not "${text}"`);
  return `${host}:${port}`;
}

function checkRange(flag: string, text: string): void {
  try {
    parseCidr(text);
  } catch (error) {
    throw error instanceof RangeError ? new ConfigError(`${flag}: ${error.message}`) : error;
  }
}

/** As the ConfigMap `kubeadm-config` keeps them for machines that join, and for people. */
export function writeSettings(settings: ClusterSettings): string {
  const { controlPlaneEndpoint, podSubnet, serviceSubnet, certSANs, extraArgs } = settings;
  const argsOf = (component: string) =>
    (extraArgs[component] ?? []).map((arg) => {
      const [, name = '', value = ''] = /^--([^=]+)=?(.*)$/s.exec(arg) ?? [];
      return { name, value };
    });
  const given = Object.entries(components).map(([field, component]) => [
    field,
    {
      ...(field === 'apiServer' && certSANs.length > 0 && { certSANs }),
      ...(argsOf(component).length > 0 && { extraArgs: argsOf(component) }),
    },
  ]);
  return stringify({
    apiVersion: 'kubeadm.k8s.io/v1beta4',
    kind: 'ClusterConfiguration',
    kubernetesVersion,
    controlPlaneEndpoint,
    networking: { dnsDomain, podSubnet, serviceSubnet },
    ...Object.fromEntries(given),
  });
}

/**
 * @param virtualIp for which kubeadm has no field
 * @throws ConfigError when the cluster keeps them in a way that this version does not read
 */
export function parseSettings(text: string, virtualIp?: string): ClusterSettings {
  return readSettings(
    virtualIp === undefined ? {} : { virtualIp },
    parseConfig(text, 'ConfigMap kube-system/kubeadm-config'),
    '',
  );
}
