import type { ObjectRef } from '@flotilla/why';
import { useState } from 'preact/hooks';
import type { Service, Volume } from '../../../src/applications/report-types.ts';
import type { KubeObject } from '../api/api.ts';
import { type Resource, resourceOfKind } from '../api/resources.ts';
import { usePoll } from '../api/use-poll.ts';
import { LogsTab } from '../objects/logs-tab.tsx';
import { shortenHashes } from '../objects/template-changes.ts';
import { Age } from '../shell/age-text.tsx';
import { TableHead } from '../tables/table-head.tsx';
import { replicasText, sizeText } from './application-facts.tsx';
import { keyOf, ObjectLink } from './object-link.tsx';

const objectEveryMs = 30_000;

export function Services({ services }: { readonly services: readonly Service[] }) {
  const [openKey, setOpenKey] = useState<string>();
  if (services.length === 0) return null;

  const open = services.find((service) => keyOf(service) === openKey);
  const resource = open?.logs && resourceOfKind(open.logs.apiVersion, open.logs.kind);
  return (
    <section aria-label="Services">
      <h2>Services</h2>
      <table class="facts">
        <TableHead titles={['Service', 'Logs', 'Ready pods', 'Restarts', 'Memory', 'Images']} />
        {services.map((service) => (
          <ServiceRow
            key={keyOf(service)}
            service={service}
            isOpen={service === open}
            toggle={() => setOpenKey(service === open ? undefined : keyOf(service))}
          />
        ))}
      </table>
      {open?.logs !== undefined && resource !== undefined && (
        <section class="service-logs" aria-label={`Logs of ${open.name}`}>
          <h3>{`Logs of ${open.name}`}</h3>
          <Logs key={keyOf(open.logs)} resource={resource} source={open.logs} />
        </section>
      )}
    </section>
  );
}

function ServiceRow({ service, isOpen, toggle }: { readonly service: Service; readonly isOpen: boolean; toggle(): void }) {
  const { kind, name, replicas, lastRun, restarts, memoryBytes, images, logs } = service;
  const lacksPods = replicas !== undefined && replicas.ready < replicas.wanted;
  return (
    <tbody>
      <tr>
        <th scope="row">
          <ObjectLink target={service} /> <span class="kind">{kind}</span>
        </th>
        <td class="state">
          <button type="button" aria-label={`Logs of ${name}`} aria-expanded={isOpen} disabled={!logs} onClick={toggle}>
            Logs
          </button>
        </td>
        <td data-title={lastRun === undefined ? 'Ready' : 'Last run'} class={lacksPods || lastRun === 'Failed' ? 'problem' : ''}>
          {lastRun ?? replicasText(replicas)}
        </td>
        <td data-title="Restarts">{restarts}</td>
        <td data-title="Memory">{sizeText(memoryBytes)}</td>
        <td class="wide quiet">{shortenHashes(images.join(', '))}</td>
      </tr>
    </tbody>
  );
}

function Logs({
  resource,
  source: { apiVersion, namespace = '', name },
}: {
  readonly resource: Resource;
  readonly source: ObjectRef;
}) {
  const path = `/k8s/${resource.group === '' ? 'api' : 'apis'}/${apiVersion}/namespaces/${namespace}/${resource.plural}/${name}`;
  const { value, error } = usePoll<KubeObject>(path, objectEveryMs);
  if (value !== undefined) return <LogsTab resource={resource} object={value} />;
  return error === undefined ? <p class="quiet">Loading…</p> : <p class="problem">{error.message}</p>;
}

const backupTexts: Readonly<Record<Extract<Volume['backup'], string>, string>> = {
  none: 'none recorded',
  excluded: 'now excluded from backups',
  gone: 'its volume no longer exists',
  unknown: 'hidden from you',
};

export function Volumes({ volumes }: { readonly volumes: readonly Volume[] }) {
  if (volumes.length === 0) return null;
  return (
    <section aria-label="Volumes">
      <h2>Volumes</h2>
      <table class="facts">
        <TableHead titles={['Volume', 'Used by', 'Used', 'Size', "Cluster's last backup"]} />
        {volumes.map((volume) => (
          <tbody key={keyOf(volume)}>
            <tr>
              <th scope="row" class="wide">
                <ObjectLink target={volume} />
              </th>
              <td data-title="Used by" class="names">
                {volume.users.join(', ') || 'nothing'}
              </td>
              <td data-title="Used">{sizeText(volume.usedBytes)}</td>
              <td data-title="Size">{sizeText(volume.sizeBytes)}</td>
              <td data-title="Cluster's last backup">
                {typeof volume.backup === 'string' ? (
                  <span class={['none', 'gone'].includes(volume.backup) ? 'warning' : 'quiet'}>{backupTexts[volume.backup]}</span>
                ) : (
                  <span title={new Date(volume.backup.time).toLocaleString()}>
                    <Age sinceMs={Date.parse(volume.backup.time)} /> ago
                  </span>
                )}
              </td>
            </tr>
          </tbody>
        ))}
      </table>
      {volumes.some(({ backup }) => typeof backup !== 'string') && (
        <p class="quiet">That backup does not have a volume that was excluded at the time, or was created while it ran.</p>
      )}
    </section>
  );
}
