import type { Application, ApplicationReport, ListedApplication, Site } from '../../../src/applications/report-types.ts';
import { usePoll } from '../api/use-poll.ts';
import { FindingCard, NotChecked } from '../cluster/why.tsx';
import { Link } from '../shell/routing.tsx';
import { asOutdated, ErrorShare, HealthBadge, LastRelease, replicasText, sizeText, Urls } from './application-facts.tsx';
import { keyOf, ObjectLink } from './object-link.tsx';
import { Releases } from './releases.tsx';
import { Services, Volumes } from './services.tsx';
import { TrafficCharts } from './traffic-charts.tsx';

const everyMs = 5_000;

export function ApplicationView({ namespace, name }: Application) {
  const { value, error } = usePoll<ApplicationReport>(`/application-report?${new URLSearchParams({ namespace, name })}`, everyMs);
  const summary = value?.summary && error !== undefined ? asOutdated(value.summary) : value?.summary;
  const failure = value === undefined ? 'The application could not be read' : 'This page is out of date';
  return (
    <div class="application">
      <div class="bar">
        <h1>
          <Link to={`/applications?${new URLSearchParams({ ns: namespace })}`}>Applications</Link>
          {` / ${name}`}
        </h1>
        {summary !== undefined && <HealthBadge application={summary} />}
        <span class="quiet">{`in namespace ${namespace}`}</span>
      </div>
      {error !== undefined && <p class="problem" role="alert">{`${failure}: ${error.message}`}</p>}
      {value === undefined && error === undefined && <p class="quiet">Loading…</p>}
      {value !== undefined && summary === undefined && (
        <>
          <p class="quiet">Nothing that you may read in this namespace belongs to an application of this name.</p>
          <NotChecked skipped={value.skipped} />
        </>
      )}
      {value !== undefined && summary !== undefined && <Sections summary={summary} report={value} />}
    </div>
  );
}

interface SectionProps {
  readonly summary: ListedApplication;
  readonly report: ApplicationReport;
}

function Sections({ summary, report }: SectionProps) {
  const sites = [...report.sites, ...report.unreadSites];
  return (
    <>
      <Figures application={summary} />
      <Problems summary={summary} report={report} />
      <Services services={report.services} />
      <Volumes volumes={report.volumes} />
      {sites.length > 0 && (
        <section aria-label="Traffic">
          <h2>Traffic in the last hour</h2>
          {sites.map((site) => (
            <SiteTraffic key={keyOf(site)} site={site} report={report} />
          ))}
        </section>
      )}
      <Releases report={report} />
    </>
  );
}

function Figures({ application }: { readonly application: ListedApplication }) {
  const { urls, pods, memoryBytes } = application;
  const figures = [
    ['URLs', urls.length === 0 ? '–' : <Urls key="urls" urls={urls} />],
    ['Ready pods', replicasText(pods)],
    ['Memory', sizeText(memoryBytes)],
    ['Errors (1 h)', <ErrorShare key="errors" application={application} />],
    ['Last release', <LastRelease key="release" application={application} />],
  ] as const;
  return (
    <dl class="figures">
      {figures.map(([title, value]) => (
        <div key={title}>
          <dt>{title}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

function Problems({ summary: { namespace, health, cause }, report: { findings, skipped } }: SectionProps) {
  const scope = skipped.length === 0 ? 'its workloads and sites' : 'what you may read of it';
  const fine = health === 'healthy' ? `No problems found in ${scope} in namespace ${namespace}.` : 'It could not be checked.';
  return (
    <section class="problems" aria-label="Problems">
      <h2>Problems</h2>
      {findings.length === 0 && <p class="quiet">{cause === undefined ? fine : `${cause}.`}</p>}
      {findings.map((finding) => (
        <FindingCard key={finding.id} finding={finding} />
      ))}
      <NotChecked skipped={skipped} />
    </section>
  );
}

function SiteTraffic({ site, report }: { readonly site: Site; readonly report: ApplicationReport }) {
  const missing = report.isTrafficHidden
    ? 'Its figures are hidden, because you may not list the Events of this namespace.'
    : "No figures. It has had no visitors, or Flotilla's gateway does not serve it. New requests appear within about a minute.";
  return (
    <div class="site">
      <h3>
        <ObjectLink target={site} text={`${site.kind} ${site.name}`} />
      </h3>
      {report.unreadSites.includes(site) && <p class="quiet">You may not read it, so it may belong to another application.</p>}
      {site.traffic === undefined ? (
        <p class="quiet">{missing}</p>
      ) : (
        <TrafficCharts traffic={site.traffic} releases={report.releases} nowMs={report.nowMs} />
      )}
    </div>
  );
}
