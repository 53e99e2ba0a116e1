import { isIP } from 'node:net';
import { familyOf, parseIp } from '@flotilla/base';
import { ConfigError } from '@flotilla/process';
import { interfacesWith, stableIpv6Addresses } from '@flotilla/system';

interface NodeIps {
  readonly nodeIp: string;
  readonly nodeIps: () => readonly string[];
}

/**
 * Parses `--node-ip`. A second address of `::` stands for the IPv6 address of the first one's interface. That is looked up on each
 * use, because routers assign it some time after a boot, and may change it.
 * @throws ConfigError
 */
export function readNodeIps(text: string | undefined): NodeIps {
  if (text === undefined) throw new ConfigError('--node-ip: this host has only loopback addresses; set one explicitly');
  const ips = text.split(',').map((one): string => {
    const ip = isIP(one.trim()) === 0 ? undefined : parseIp(one.trim());
    if (ip === undefined) throw new ConfigError(`--node-ip: "${one}" is not an IP address`);
    return ip;
  });
  if (new Set(ips.map(familyOf)).size < ips.length)
    throw new ConfigError(`--node-ip: want at most one address per IP family, not "${text}"`);
  const [nodeIp = '', secondary] = ips;
  if (secondary !== '::') return { nodeIp, nodeIps: () => ips };
  let interfaces: readonly string[] = [];
  return {
    nodeIp,
    nodeIps() {
      if (interfaces.length === 0) interfaces = interfacesWith([nodeIp]);
      return [nodeIp, ...stableIpv6Addresses(interfaces).slice(0, 1)];
    },
  };
}
