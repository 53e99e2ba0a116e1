import type { Application, ListedApplication } from '../../../src/applications/report-types.ts';
import { Link } from '../shell/routing.tsx';
import { TableHead } from '../tables/table-head.tsx';
import { ErrorShare, HealthBadge, LastRelease, replicasText, sizeText, Urls } from './application-facts.tsx';

const urlsShown = 2;

function pathOf({ namespace, name }: Application): string {
  return `/applications/${encodeURIComponent(namespace)}/${encodeURIComponent(name)}`;
}

export function ApplicationTable({ applications }: { readonly applications: readonly ListedApplication[] }) {
  return (
    <table class="facts applications">
      <TableHead titles={['Application', 'Health', 'URLs', 'Ready pods', 'Memory', 'Errors (1 h)', 'Last release']} />
      {applications.map((application) => (
        <Rows key={pathOf(application)} application={application} />
      ))}
    </table>
  );
}

function Rows({ application }: { readonly application: ListedApplication }) {
  const { namespace, name, health, cause, urls, pods, memoryBytes } = application;
  return (
    <tbody class={`is-${health}`}>
      <tr>
        <th scope="row">
          <Link to={pathOf(application)}>{name}</Link>
          {namespace !== name && <span class="quiet">{` in ${namespace}`}</span>}
        </th>
        <td class="state">
          <HealthBadge application={application} />
        </td>
        <td class="wide">
          <Urls urls={urls.slice(0, urlsShown)} />
          {urls.length > urlsShown && <span class="quiet">{`and ${urls.length - urlsShown} more`}</span>}
        </td>
        <td data-title="Ready">{replicasText(pods)}</td>
        <td data-title="Memory">{sizeText(memoryBytes)}</td>
        <td data-title="Errors">
          <ErrorShare application={application} />
        </td>
        <td data-title="Release">
          <LastRelease application={application} />
        </td>
      </tr>
      {cause !== undefined && health !== 'stopped' && (
        <tr>
          <td class="cause" colSpan={7}>
            {cause}
          </td>
        </tr>
      )}
    </tbody>
  );
}
