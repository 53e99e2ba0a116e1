import type { Alert, News } from './ledger.js';
import { messageBytesMax, similarMax } from './limits.js';
import { clip } from './plain-text.js';

/** A message for people. */
export interface Message {
  readonly title: string;
  readonly text: string;
  readonly tone: 'critical' | 'warning' | 'good';
}

export function testMessage(cluster: string): Message {
  const text = 'This is a test. Problems that last will arrive here, with their cause and fix, and again when they end.';
  return { title: `[${cluster}] Test`, text, tone: 'good' };
}

/**
 * Words as much of the news as fits into one message, new problems first.
 * @returns also the part of the news that the message covers
 */
export function compose(cluster: string, news: News): { readonly message: Message; readonly covered: News } {
  const isStart = news.started.length > 0;
  const sections: string[] = [];
  const covered: Alert[] = [];
  for (const group of groupsOf(isStart ? news.started : news.ended)) {
    const section = clip(sectionOf(group, isStart), messageBytesMax);
    if (Buffer.byteLength([...sections, section].join('\n\n')) > messageBytesMax) break;
    sections.push(section);
    covered.push(...group);
  }
  const isCritical = covered.some(({ problem }) => problem.severity === 'critical');
  const amount = `${covered.length} ${isCritical ? 'problem' : 'warning'}${covered.length === 1 ? '' : 's'}`;
  return {
    message: {
      title: `[${cluster}] ${amount}${isStart ? '' : ' resolved'}`,
      text: sections.join('\n\n'),
      tone: !isStart ? 'good' : isCritical ? 'critical' : 'warning',
    },
    covered: isStart ? { started: covered, ended: [] } : { started: [], ended: covered },
  };
}

/** Each alert on its own, unless many have the same reason. */
function groupsOf(alerts: readonly Alert[]): readonly (readonly Alert[])[] {
  return [...new Set(alerts.map(({ problem }) => problem.reason))].flatMap((reason) => {
    const similar = alerts.filter(({ problem }) => problem.reason === reason);
    return similar.length > similarMax ? [similar] : similar.map((alert) => [alert]);
  });
}

function sectionOf([first, ...others]: readonly Alert[], isStart: boolean): string {
  if (first === undefined) return '';
  const { cause, severity, namespace } = first.problem;
  const rest = others.length - similarMax;
  const time = (text: string) => `${text.slice(0, 19).replace('T', ' ')} UTC`;
  return [
    `${!isStart ? 'Resolved' : severity === 'critical' ? 'Problem' : 'Warning'}: ${cause}`,
    ...(namespace === undefined ? [] : [`Namespace: ${namespace}`]),
    first.state === 'ended' ? `From ${time(first.since)} to ${time(first.until ?? first.since)}` : `Since ${time(first.since)}`,
    ...(isStart ? detailsOf(first) : []),
    ...others.slice(0, similarMax).map(({ problem }) => `Likewise: ${problem.cause}`),
    ...(rest > 0 ? [`And ${rest} more.`] : []),
  ].join('\n');
}

export function detailsOf({ problem: { evidence, fix, command } }: Alert): readonly string[] {
  return [...evidence.map((line) => `- ${line}`), `Fix: ${fix}`, ...(command === undefined ? [] : [`$ ${command}`])];
}
