/**
 * How a process inside of a network namespace gets listeners of the network outside: it asks its supervisor over the IPC channel of Node.js'
 * child processes, and the answer carries the open socket.
 */
export interface DoorRequest {
  readonly door: 'open';
  readonly protocol: DoorProtocol;
  /** Outside: a loopback address. */
  readonly host: string;
  readonly port: number;
}

export type DoorProtocol = 'TCP' | 'UDP';

export interface DoorAnswer {
  /** `doorKey` of what was asked for. */
  readonly door: string;
  /** Set instead of a socket: why the door cannot be opened. */
  readonly refused?: string;
}

export function doorKey({ protocol, host, port }: Pick<DoorRequest, 'protocol' | 'host' | 'port'>): string {
  return `${protocol} ${host}:${port}`;
}
