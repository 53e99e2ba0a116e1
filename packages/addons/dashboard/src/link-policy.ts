import { isInCidr, joinHostPort } from '@flotilla/base';

interface Listener {
  readonly bindAddress: string;
  readonly tlsCertFile?: string;
}

interface Output {
  readonly signInLink?: boolean;
  readonly supervisorSocket?: string;
}

/** @returns why no link may be printed, if so. Output that is no terminal is usually a log, which others may read. */
export function reasonAgainstLink({ signInLink, supervisorSocket }: Output): string | undefined {
  if (supervisorSocket !== undefined) return 'a supervisor runs the dashboard; get one with "flotilla sign-in"';
  if (signInLink === true || process.stdout.isTTY) return undefined;
  return 'standard output is not a terminal; get one with "flotilla sign-in", or pass --sign-in-link if only you can read the output';
}

/** @returns where a browser reaches the dashboard, or undefined if its session would cross a network in plain text */
export function privateOrigin({ bindAddress, tlsCertFile }: Listener, port: number): string | undefined {
  const isLoopback = ['localhost', '::1'].includes(bindAddress) || isInCidr(bindAddress, '127.0.0.0/8');
  if (tlsCertFile === undefined) return isLoopback ? `http://${joinHostPort(bindAddress, port)}` : undefined;
  return `https://${joinHostPort(['0.0.0.0', '::'].includes(bindAddress) ? 'localhost' : bindAddress, port)}`;
}
