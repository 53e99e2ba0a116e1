import type { HttpCall } from './http-caller.js';
import { type Alert, type Ledger, type News, newsOf } from './ledger.js';
import { alertmanagerTimes } from './limits.js';
import { compose, detailsOf, type Message, testMessage } from './message.js';
import type { Settings } from './settings.js';

const json = { 'content-type': 'application/json' };
const ntfyTones = {
  critical: { priority: 'high', tags: 'rotating_light' },
  warning: { priority: 'default', tags: 'warning' },
  good: { priority: 'default', tags: 'white_check_mark' },
} as const;

/**
 * The request that is due, if any, and the news that it delivers.
 * @param isRepeatDue whether Alertmanager should get the alerts again
 */
export function nextDelivery(
  settings: Settings,
  ledger: Ledger,
  wallMs: number,
  isRepeatDue: boolean,
): { readonly call: HttpCall; readonly covered: News } | undefined {
  const news = newsOf(ledger);
  const hasNews = news.started.length + news.ended.length > 0;
  if (settings.format === 'alertmanager') {
    const alerts = hasNews || isRepeatDue ? alertmanagerAlerts(settings, ledger, news, wallMs) : [];
    if (alerts.length === 0) return undefined;
    return { call: { url: settings.webhook, headers: json, body: JSON.stringify(alerts) }, covered: news };
  }
  if (!hasNews) return undefined;
  const { message, covered } = compose(settings.cluster, news);
  return { call: messageCall(settings, message), covered };
}

export function testCall(settings: Settings, wallMs: number): HttpCall {
  const { cluster, format, webhook: url } = settings;
  const message = testMessage(cluster);
  if (format !== 'alertmanager') return messageCall(settings, message);
  const alert = {
    labels: { alertname: 'FlotillaTest', cluster, severity: 'warning' },
    annotations: { summary: message.text },
    startsAt: new Date(wallMs).toISOString(),
    endsAt: new Date(wallMs + alertmanagerTimes.testMs).toISOString(),
  };
  return { url, headers: json, body: JSON.stringify([alert]) };
}

function messageCall({ format, webhook: url }: Settings, { title, text, tone }: Message): HttpCall {
  if (format === 'ntfy') {
    // The title has no text of users, and the body is plain unless a header asks for Markdown.
    return { url, headers: { 'content-type': 'text/plain; charset=utf-8', title, ...ntfyTones[tone] }, body: text };
  }
  const body = { text: slackText(`${title}\n${text}`), mrkdwn: false, unfurl_links: false, unfurl_media: false };
  return { url, headers: json, body: JSON.stringify(body) };
}

function slackText(text: string): string {
  return withoutMarkup(text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;'), /(?<!\w)@(?=\w)|\](?=\()/g);
}

/**
 * Puts a zero-width space after each match. Some servers with Slack's format ignore `mrkdwn`, and act on a bare
 * `@channel` or a Markdown link. So do Alertmanager's integrations, which escape no annotation for Slack.
 */
function withoutMarkup(text: string, pattern: RegExp): string {
  return text.replace(pattern, '$&\u200b');
}

/** Every alert that Alertmanager should know. Its labels identify it, so they must not change while it lasts. */
function alertmanagerAlerts({ cluster }: Settings, { alerts, timeMs }: Ledger, news: News, wallMs: number): readonly object[] {
  const isOver = (alert: Alert) => alert.state === 'closed' || news.ended.includes(alert);
  const firing = alerts.filter((alert) => alert.state !== 'pending' && !isOver(alert));
  const resolved = alerts
    .filter((alert) => isOver(alert) && timeMs - (alert.closedMs ?? timeMs) < alertmanagerTimes.resolvedMs)
    .filter(({ problem }) => !firing.some((one) => one.problem.key === problem.key));
  const inert = (text: string) => withoutMarkup(text, /<(?=[!@#a-z])|(?<!\w)@(?=\w)|\](?=\()/gi);
  return [...firing, ...resolved].map((alert) => {
    const { key, reason, severity, namespace, cause } = alert.problem;
    const endMs = isOver(alert) ? Date.parse(alert.until ?? alert.since) : wallMs + alertmanagerTimes.validMs;
    // Another control plane's clock may have set the start, and one alert that ends before it fails the whole request.
    const startMs = Math.min(Date.parse(alert.since), endMs - 1, wallMs);
    return {
      labels: { alertname: reason, cluster, severity, namespace, id: key },
      annotations: { summary: inert(cause), description: inert(detailsOf(alert).join('\n')) },
      startsAt: new Date(startMs).toISOString(),
      endsAt: new Date(endMs).toISOString(),
    };
  });
}
