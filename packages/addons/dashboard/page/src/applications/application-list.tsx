import type { ApplicationList, ListedApplication } from '../../../src/applications/report-types.ts';
import { countText } from '../api/resources.ts';
import { usePoll } from '../api/use-poll.ts';
import { NotChecked } from '../cluster/why.tsx';
import { NamespacePicker, selectedNamespace } from '../shell/namespace-picker.tsx';
import { currentUrl, Link } from '../shell/routing.tsx';
import { asOutdated, byUrgency, needsAttention } from './application-facts.tsx';
import { ApplicationTable } from './application-table.tsx';
import { ApplicationView } from './application-view.tsx';

const everyMs = 10_000;
/** The overview has more below its applications. */
const overviewRowsMax = 6;

/** Serves `/applications` and `/applications/NAMESPACE/NAME`. */
export function Applications() {
  const [, , namespace = '', name = ''] = currentUrl.value.pathname.split('/');
  if (name !== '') return <ApplicationView key={`${namespace}/${name}`} namespace={namespace} name={name} />;
  return (
    <div class="application">
      <div class="bar">
        <h1>Applications</h1>
        <NamespacePicker />
      </div>
      <List key={selectedNamespace()} namespace={selectedNamespace()} />
    </div>
  );
}

function useApplications(namespace: string) {
  const query = namespace === '' ? '' : `?${new URLSearchParams({ namespace })}`;
  const { value, error } = usePoll<ApplicationList>(`/application-list${query}`, everyMs);
  const known = value?.applications ?? [];
  return {
    list: value,
    applications: byUrgency(error === undefined ? known : known.map(asOutdated)),
    failure: error && <p class="problem">{`The applications could not be checked: ${error.message}`}</p>,
  };
}

function tallyText(applications: readonly ListedApplication[]): string {
  const count = applications.filter(needsAttention).length;
  const all = countText(applications.length, 'application');
  return count === 0 ? `${all}, none needs attention.` : `${count} of ${all} ${count === 1 ? 'needs' : 'need'} attention.`;
}

function List({ namespace }: { readonly namespace: string }) {
  const { list, applications, failure } = useApplications(namespace);
  if (list === undefined) return failure ?? <p class="quiet">Loading…</p>;

  const scope = namespace === '' ? 'all namespaces' : `namespace ${namespace}`;
  return (
    <>
      {failure}
      {list.isHidden && <p class="quiet">{`You may not list the applications of ${scope}. Choose a namespace of yours.`}</p>}
      {applications.length === 0 && !list.isHidden && (
        <p class="quiet">
          No application was found. One appears here when you release it with <code>flotilla deploy</code>.
        </p>
      )}
      {applications.length > 0 && (
        <>
          <p>{tallyText(applications)}</p>
          <ApplicationTable applications={applications} />
        </>
      )}
      <NotChecked skipped={list.skipped} />
    </>
  );
}

/** The applications that need attention, or the first few if none does. A cluster without applications gets no section. */
export function ApplicationsOverview({ namespace }: { readonly namespace: string }) {
  const { applications, failure } = useApplications(namespace);
  if (applications.length === 0) return failure ?? null;

  const urgent = applications.filter(needsAttention);
  const shown = (urgent.length > 0 && applications.length > overviewRowsMax ? urgent : applications).slice(0, overviewRowsMax);
  return (
    <section class="application first" aria-label="Applications">
      <header class="bar">
        <h2>Applications</h2>
        <span>{tallyText(applications)}</span>
        {shown.length < applications.length && (
          <Link to={`/applications?${new URLSearchParams({ ns: namespace })}`}>{`Show all ${applications.length}`}</Link>
        )}
      </header>
      {failure}
      <ApplicationTable applications={shown} />
    </section>
  );
}
