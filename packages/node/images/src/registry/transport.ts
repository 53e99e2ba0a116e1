import { readFileSync } from 'node:fs';
import { trustedCas } from '@flotilla/system';
import { buildConnector, type Dispatcher, EnvHttpProxyAgent, Pool } from 'undici';
import { ImageError } from '../image-error.js';
import { bodyTimeoutMs, connectTimeoutMs, headersTimeoutMs } from '../limits.js';
import { tunnelConnector } from './connect-tunnel.js';
import type { RegistrySettings } from './settings.js';

/** The HTTP client for one registry. It honours `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`. */
export function openTransport(domain: string, settings: RegistrySettings): Dispatcher {
  const { ca, insecure = false } = settings.hosts?.[domain] ?? {};
  const tls = {
    ...(insecure && { rejectUnauthorized: false }),
    ca: [...trustedCas(), ...(ca === undefined ? [] : [readCertificates(ca)])],
  };
  const timeouts = { headersTimeout: headersTimeoutMs, bodyTimeout: bodyTimeoutMs };
  const direct = process.env['no_proxy'] ?? process.env['NO_PROXY'] ?? '';
  // As in Go, loopback addresses bypass the proxy.
  const noProxy = direct === '*' ? direct : [direct, 'localhost', '127.0.0.1', '[::1]'].join(',');
  const connect = connectorFor(settings, tls);
  const clientFactory = (httpProxy: URL) => new Pool(httpProxy, { connect: connectorFor(settings, { ca: trustedCas() }) });
  return new EnvHttpProxyAgent({ ...timeouts, connect, clientFactory, requestTls: tls, noProxy });
}

/** Connects to a registry or to an HTTP proxy: directly, or through the Unix socket that leads out of this network namespace. */
function connectorFor({ proxy }: RegistrySettings, tls: buildConnector.BuildOptions): buildConnector.connector {
  const direct = buildConnector({ ...tls, timeout: connectTimeoutMs });
  if (proxy === undefined) return direct;
  const socketPath = /^unix:(?:\/\/)?(\/.+)$/.exec(proxy)?.[1];
  if (socketPath === undefined) throw new ImageError('InvalidArgument', `proxy "${proxy}" must be of the form unix:///path`);
  return tunnelConnector(socketPath, direct, connectTimeoutMs);
}

function readCertificates(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    // The cast is safe, because fs throws only Errors.
    throw new ImageError('InvalidArgument', `unable to load CA file: ${(error as Error).message}`);
  }
}
