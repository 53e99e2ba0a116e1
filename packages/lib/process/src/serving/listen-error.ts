import { ConfigError } from '@flotilla/base';

interface ErrnoException extends Error {
  readonly code?: string;
}

/**
 * Converts a `listen` error to a ConfigError worded like Go's net package, which Kubernetes
 * operators recognize. Other errors are returned unchanged.
 */
export function listenError(error: unknown, address: string, port: number, network: 'tcp' | 'udp' = 'tcp'): unknown {
  // The cast is safe, because Node.js system errors have their errno name in `code`.
  const code = error instanceof Error ? (error as ErrnoException).code : undefined;
  const at = `listen ${network} ${address.includes(':') ? `[${address}]` : address}:${port}: bind:`;
  switch (code) {
    case 'EADDRINUSE':
      return new ConfigError(`${at} address already in use`);
    case 'EACCES':
      return new ConfigError(`${at} permission denied`);
    case 'EADDRNOTAVAIL':
      return new ConfigError(`${at} cannot assign requested address`);
    default:
      return error;
  }
}
