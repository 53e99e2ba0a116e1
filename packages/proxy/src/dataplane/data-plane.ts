import type { Rule } from '../plan/rule.js';

export interface RuleFailure {
  readonly rule: Rule;
  readonly error: Error;
}

/**
 * Makes rules true on this host. Every implementation passes `data-plane-contract.ts`:
 * - after `apply`, new connections to a rule's address reach its targets, each of them a share, and nothing else is answered;
 * - a rule without targets refuses connections, and so does one whose source ranges leave the client out;
 * - established connections stay while their endpoint is `known`;
 * - with affinity a client stays with its target;
 * - applying the same rules again changes nothing.
 */
export interface DataPlane {
  readonly name: 'nftables' | 'userspace';
  /** Why this data plane is used instead of nftables. */
  readonly reason?: string | undefined;
  /** False while another process of this host answers on the addresses that all nodes of the host share. */
  readonly servesServiceRange: boolean;
  /** Never called again before it has settled. @returns the rules that could not be made true; the others are. */
  apply(rules: readonly Rule[]): Promise<readonly RuleFailure[]>;
  /** What is in the kernel stays, so that traffic goes on while this process is being replaced. */
  close(): Promise<void>;
}
