import type { PodStatus } from '@flotilla/api';
import type { Finding, NodePlacement, ObjectRef, Report } from '@flotilla/why';
import { useState } from 'preact/hooks';
import type { KubeObject } from '../api/api.ts';
import { clusterNowMs } from '../api/cluster-clock.ts';
import { forbiddenText } from '../api/forbidden-text.ts';
import { countText, isPods, type Resource, resourceOfKind } from '../api/resources.ts';
import { usePoll } from '../api/use-poll.ts';
import { Command } from '../shell/command.tsx';
import { Link, objectPath } from '../shell/routing.tsx';
import { runningText } from '../tables/crash-status.ts';
import { TableHead } from '../tables/table-head.tsx';

/** The diagnosis is polled at this interval, because a problem's cause may be in another object, which is not watched. */
const everyMs = 3_000;
const shownAtFirst = 10;

/** What `flotilla why` finds in one namespace, or in the whole cluster if that is empty. */
export function ClusterProblems({ namespace }: { readonly namespace: string }) {
  const { value, error } = usePoll<Report>(`/findings${namespace && `?${new URLSearchParams({ namespace })}`}`, everyMs);
  return (
    <section class="problems" aria-label="Problems">
      <h2>Problems</h2>
      <ReportView report={value} error={error} />
    </section>
  );
}

/** What `flotilla why` finds for one object. */
export function Why({ resource, object }: { readonly resource: Resource; readonly object: KubeObject }) {
  const { metadata } = object;
  const path = objectPath(resource, metadata.namespace, metadata.name).replace('/object/', '/findings/');
  const { value, error } = usePoll<Report>(path, everyMs, metadata.resourceVersion);
  const [showsPlacement, setShowsPlacement] = useState(false);
  const placed = usePoll<Report>(showsPlacement ? `${path}?placement` : undefined, 5 * everyMs);
  return (
    <section class="why" aria-label="Why">
      <h2>Why</h2>
      <ReportView report={value && isPods(resource) ? withRecentCrash(value, object) : value} error={error} />
      {resource.plural === 'pods' && (
        <details onToggle={(event) => setShowsPlacement(event.currentTarget.open)}>
          <summary>Scheduler scores</summary>
          {placed.error !== undefined && <p class="problem">{placed.error.message}</p>}
          {placed.value === undefined ? (
            <p class="quiet">Loading…</p>
          ) : (
            <Placement nodes={placed.value.placement ?? []} skipped={placed.value.skipped} />
          )}
        </details>
      )}
    </section>
  );
}

/** `why` reports only a crash loop that it is sure of. Until then, its summary would call the pod running. */
function withRecentCrash(report: Report, pod: KubeObject): Report {
  const { initContainerStatuses = [], containerStatuses = [] }: PodStatus = pod['status'] ?? {};
  const crashed = [...initContainerStatuses, ...containerStatuses].find((one) => runningText(one, clusterNowMs()) !== 'Running');
  if (crashed === undefined || report.findings.length > 0) return report;

  const exit = `Container ${crashed.name} exited with code ${crashed.lastState?.terminated?.exitCode} and was restarted.`;
  return { ...report, summary: `${exit} For its output, select Previous container on the Logs tab.` };
}

function ReportView({ report, error }: { readonly report: Report | undefined; readonly error: Error | undefined }) {
  const [showsAll, setShowsAll] = useState(false);
  const failure = error !== undefined && <p class="problem">{`The check failed: ${error.message}`}</p>;
  if (report === undefined) return failure || <p class="quiet">Checking…</p>;
  const { summary, findings, skipped, object } = report;
  const isFine = object === undefined && findings.length + skipped.length === 0 && error === undefined;
  return (
    <>
      {failure}
      <p class={isFine ? 'fine' : ''}>{summary}</p>
      {findings.slice(0, showsAll ? undefined : shownAtFirst).map((finding) => (
        <FindingCard key={finding.id} finding={finding} />
      ))}
      {!showsAll && findings.length > shownAtFirst && (
        <button type="button" onClick={() => setShowsAll(true)}>{`Show all ${findings.length}`}</button>
      )}
      <NotChecked skipped={skipped} />
    </>
  );
}

export function NotChecked({ skipped }: Pick<Report, 'skipped'>) {
  if (skipped.length === 0) return null;
  return (
    <details class="quiet">
      <summary>{`${countText(skipped.length, 'resource type')} not checked`}</summary>
      {skipped.map((reason) => (
        <p key={reason}>{forbiddenText(reason)}</p>
      ))}
    </details>
  );
}

export function FindingCard({ finding: { reason, cause, chain, affected, evidence, fix } }: { readonly finding: Finding }) {
  const others = affected.filter((ref) => !chain.some(({ kind, name }) => kind === ref.kind && name === ref.name));
  const isMissing = /^Missing(?!Key|Request|ServicePort)/.test(reason) && chain.length > 1;
  return (
    <article class="finding">
      <h3>{cause}</h3>
      <p class="chain">
        {chain.map((ref, index) => (
          <span key={`${ref.kind} ${ref.name}`}>
            {index > 0 && ' → '}
            <RefLink target={ref} exists={!isMissing || index < chain.length - 1} />
          </span>
        ))}
        {others.length > 0 && <span class="quiet">{` and ${countText(others.length, 'other object')}`}</span>}
      </p>
      {evidence.length > 0 && <pre>{evidence.join('\n')}</pre>}
      <p>
        <b>Fix:</b> {fix.text}
      </p>
      {fix.command !== undefined && <Command text={fix.command} />}
    </article>
  );
}

function RefLink({
  target: { apiVersion, kind, namespace, name },
  exists,
}: {
  readonly target: ObjectRef;
  readonly exists: boolean;
}) {
  const resource = exists ? resourceOfKind(apiVersion, kind) : undefined;
  const text = `${kind} ${name}`;
  return resource === undefined ? text : <Link to={objectPath(resource, namespace, name)}>{text}</Link>;
}

function Placement({ nodes, skipped }: { readonly nodes: readonly NodePlacement[]; readonly skipped: readonly string[] }) {
  if (nodes.length === 0)
    return <p class="quiet">{skipped.length > 0 ? `Not checked: ${skipped.at(-1)}` : 'No node is considered for this pod.'}</p>;
  return (
    <table>
      <TableHead titles={['Node', 'Score', 'Details']} />
      <tbody>
        {nodes.map(({ node, obstacles, scores }) => (
          <tr key={node}>
            <td>{node}</td>
            <td>{obstacles.length > 0 ? '-' : Object.values(scores).reduce((sum, score) => sum + score, 0)}</td>
            <td>
              {obstacles.join('; ') ||
                Object.entries(scores)
                  .map(([plugin, score]) => `${plugin} ${score}`)
                  .join(', ')}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
