import type { Logger } from '@flotilla/base';
import type { RunCommand } from '../../command.js';
import { type Rule, ruleKey, type Target, targetKey } from '../../plan/rule.js';

/** A UDP flow as the kernel remembers it: sent to `address:port`, answered by `target`. */
export interface Flow {
  readonly address: string;
  readonly port: number;
  readonly target: Target;
}

/**
 * UDP knows no end of a connection: whoever goes on sending from the same port keeps its translation, also to a pod that is gone. So the
 * kernel is told to forget such flows.
 */
export class StaleFlows {
  readonly #run: RunCommand;
  readonly #log: Logger;
  #before: readonly Rule[] = [];
  #flushes = 0;
  #available = true;

  constructor({ run, log }: { readonly run: RunCommand; readonly log: Logger }) {
    this.#run = run;
    this.#log = log;
  }

  /** Ends the flows to endpoints that these rules do not know. @param flushes see `KernelTableDeps`: a flush leaves untranslated flows */
  async end(rules: readonly Rule[], flushes = 0): Promise<void> {
    const udp = rules.filter(({ protocol }) => protocol === 'UDP');
    const unchanged =
      flushes === this.#flushes && udp.length === this.#before.length && udp.every((rule, i) => rule === this.#before[i]);
    this.#before = udp;
    this.#flushes = flushes;
    if (unchanged || udp.length === 0 || !this.#available) return;
    try {
      const listed = await this.#run('conntrack', ['-L', '-p', 'udp']);
      for (const { address, port, target } of staleFlows(parseFlows(listed), udp)) {
        const question = ['--orig-dst', address, '--orig-port-dst', String(port)];
        const answer = ['--reply-src', target.ip, '--reply-port-src', String(target.port)];
        await this.#run('conntrack', ['-D', '-p', 'udp', ...question, ...answer]);
      }
    } catch (error) {
      this.#available = !(error instanceof Error && 'missing' in error && error.missing === true);
      const detail = error instanceof Error ? error.message : String(error);
      this.#log.warn(
        { detail },
        'failed to delete conntrack entries, so UDP flows to removed endpoints last until they expire; check that conntrack is installed',
      );
    }
  }
}

/** Reads `conntrack -L`: the first addresses and ports are those of the question, the second those of the answer. */
export function parseFlows(text: string): readonly Flow[] {
  return text.split('\n').flatMap((line) => {
    const values = (name: string) => [...line.matchAll(new RegExp(` ${name}=(\\S+)`, 'g'))].map((match) => match[1] ?? '');
    const [address] = values('dst');
    const [port] = values('dport');
    const [, ip] = values('src');
    const [, targetPort] = values('sport');
    if (address === undefined || port === undefined || ip === undefined || targetPort === undefined) return [];
    return [{ address, port: Number(port), target: { ip, port: Number(targetPort) } }];
  });
}

/** Each kind of flow once. One that was never translated is stale as soon as there is somebody who answers. */
export function staleFlows(flows: readonly Flow[], rules: readonly Rule[]): readonly Flow[] {
  const known = new Map(rules.filter((rule) => rule.known.size > 0).map((rule) => [ruleKey(rule), rule.known]));
  const stale = new Map<string, Flow>();
  for (const flow of flows) {
    const key = ruleKey({ ...flow, protocol: 'UDP' });
    const target = targetKey(flow.target);
    if (known.get(key)?.has(target) === false) stale.set(`${key} ${target}`, flow);
  }
  return [...stale.values()];
}
