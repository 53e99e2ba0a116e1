import { urlHost } from '@flotilla/base';
import { ConfigNode, readConfigFile } from '@flotilla/config';
import type { Target } from '@flotilla/protobuf/grpc';

/** Kubernetes' TracingConfiguration, used by the API server and the kubelet. */
export interface TracingConfiguration {
  /** The address of the OTLP collector: `host:port` or `unix:///path`. */
  readonly endpoint?: string;
  /** Applies only to traces that start in this process. */
  readonly samplingRatePerMillion?: number;
}

const kind = 'TracingConfiguration';
const apiVersions = ['v1', 'v1beta1', 'v1alpha1'].map((version) => `apiserver.config.k8s.io/${version}`);
const defaultPort = 4317;
const rateMax = 1_000_000;

/**
 * Validates the tracing settings of another file, or of flags.
 * @throws ConfigError
 */
export function tracingConfiguration(members: Readonly<Record<string, unknown>>): TracingConfiguration {
  return readFields(new ConfigNode(members));
}

/** @throws ConfigError */
export function readTracingFile(file: string): TracingConfiguration {
  return readFields(readConfigFile(file, { label: '--tracing-config-file' }).ofKind(kind, apiVersions));
}

function readFields(node: ConfigNode): TracingConfiguration {
  const endpoint = node.text('endpoint');
  const rate = node.integer('samplingRatePerMillion', 0, rateMax);
  node.end();

  const problem = endpoint === undefined ? undefined : endpointProblem(endpoint);
  if (problem !== undefined) throw node.problem(`endpoint: Invalid value: ${JSON.stringify(endpoint)}: ${problem}`);
  return { ...(endpoint !== undefined && { endpoint }), ...(rate !== undefined && { samplingRatePerMillion: rate }) };
}

/** Parses a collector endpoint in gRPC target syntax. */
export function collectorAt(endpoint: string): Target {
  const socketPath = /^unix:\/\/(\/.+)$/.exec(endpoint)?.[1];
  if (socketPath !== undefined) return { socketPath };
  const url = new URL(`tcp://${endpoint.replace(/^dns:\/\/[^/]*\//, '')}`);
  return { host: urlHost(url), port: url.port === '' ? defaultPort : Number(url.port) };
}

function endpointProblem(endpoint: string): string | undefined {
  const scheme = /^([^/]*?):?\/\//.exec(endpoint)?.[1];
  if (scheme !== undefined && scheme !== 'dns' && scheme !== 'unix')
    return `unsupported scheme: ${scheme}.  Options are none, dns, or unix`;
  try {
    const target = collectorAt(endpoint);
    return 'host' in target && target.host === '' ? 'want host:port' : undefined;
  } catch {
    // The endpoint cannot be parsed as a gRPC target.
    return 'want host:port';
  }
}
