import { existsSync } from 'node:fs';
import { ConfigError, errorMessage, urlHost } from '@flotilla/base';
import type { Target } from '@flotilla/protobuf/grpc';
import { readLimited } from '@flotilla/system';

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

type Members = Readonly<Record<string, unknown>>;

/**
 * Strictly decodes and validates a tracing configuration.
 * @throws ConfigError with Kubernetes' message
 */
export function tracingConfiguration(members: Members): TracingConfiguration {
  return validated(decoded(members));
}

/**
 * Reads a file that contains a `TracingConfiguration`.
 * @throws ConfigError with Kubernetes' message
 */
export async function readTracingFile(file: string): Promise<TracingConfiguration> {
  if (!existsSync(file)) throw new ConfigError(`tracing-config-file ${file} does not exist`);
  const { parseConfig } = await import('@flotilla/yaml'); // loaded lazily: rarely needed
  const read = () => decoded(membersOf(parseConfig(readLimited(file))));
  const configuration = explained('failed to read tracing config', read);
  return explained('failed to validate tracing configuration', () => validated(configuration));
}

function explained<T>(what: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw new ConfigError(`${what}: ${errorMessage(error)}`);
  }
}

function membersOf(document: unknown): Members {
  const { kind: found = '', apiVersion = '', ...members } = isMapping(document) ? document : {};
  if (found !== kind || !apiVersions.includes(String(apiVersion)))
    throw new ConfigError(
      `no kind "${found}" is registered for version "${apiVersion}": want ${kind} of ${apiVersions.join(' or ')}`,
    );
  return members;
}

function isMapping(value: unknown): value is Members {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function decoded({ endpoint, samplingRatePerMillion: rate, ...others }: Members): TracingConfiguration {
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw new ConfigError(`strict decoding error: unknown field ${JSON.stringify(unknown)}`);
  if (isGiven(endpoint) && typeof endpoint !== 'string') throw invalid('endpoint', endpoint, 'must be a string');
  if (isGiven(rate) && !Number.isInteger(rate)) throw invalid('samplingRatePerMillion', rate, 'must be an integer');
  return {
    ...(typeof endpoint === 'string' && { endpoint }),
    ...(typeof rate === 'number' && { samplingRatePerMillion: rate }),
  };
}

function isGiven(value: unknown): boolean {
  return value !== undefined && value !== null;
}

function validated(configuration: TracingConfiguration): TracingConfiguration {
  const { endpoint, samplingRatePerMillion: rate = 0 } = configuration;
  if (rate < 0) throw invalid('samplingRatePerMillion', rate, 'sampling rate must be positive');
  if (rate > rateMax)
    throw invalid('samplingRatePerMillion', rate, 'sampling rate per million must be less than or equal to one million');
  const problem = endpoint === undefined ? undefined : endpointProblem(endpoint);
  if (problem !== undefined) throw invalid('endpoint', endpoint, problem);
  return configuration;
}

function invalid(name: string, value: unknown, why: string): ConfigError {
  return new ConfigError(`${name}: Invalid value: ${JSON.stringify(value)}: ${why}`);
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
