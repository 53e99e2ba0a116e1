import { useState } from 'preact/hooks';
import { fetchFromServer, type KubeObject } from '../api/api.ts';
import type { Resource } from '../api/resources.ts';
import { useLoad } from '../api/use-poll.ts';
import { pathParts } from '../shell/routing.tsx';
import { portsOf, whyNoPodPages } from './web-ports.ts';

/** Links that open a port's web page in a new tab. */
export function Ports({ resource, object }: { readonly resource: Resource; readonly object: KubeObject }) {
  const [other, setOther] = useState('');
  const { name, namespace = '' } = object.metadata;
  const declared = portsOf(resource, object);
  const obstacle = whyNoPodPages(location);
  const isPod = resource.plural === 'pods';
  if (!isPod && declared.length === 0) return null;

  if (obstacle !== undefined) {
    const target = `${isPod ? 'pod' : 'service'}/${name}`;
    return (
      <section aria-label="Ports">
        <h2>Ports</h2>
        <p class="quiet">{`Ports cannot be opened here: ${obstacle}. Forward one to your machine with:`}</p>
        <code>{`kubectl port-forward -n ${namespace} ${target} 8080:${declared[0]?.port ?? 80}`}</code>
      </section>
    );
  }

  const link = (port: number, text: string) => (
    <a
      key={port}
      target="_blank"
      rel="noopener"
      href={`/open/${resource.plural}/${[namespace, name].map(encodeURIComponent).join('/')}/${port}`}
    >
      {text}
    </a>
  );
  return (
    <section class="ports" aria-label="Ports">
      <h2>Ports</h2>
      <div class="bar">
        {declared.map(({ name: title, port }) => link(port, `Open ${port}${title === undefined ? '' : ` (${title})`}`))}
        {isPod && (
          <label>
            {declared.length === 0 ? 'Port ' : 'another port '}
            <input inputMode="numeric" size={5} value={other} onInput={(event) => setOther(event.currentTarget.value.trim())} />{' '}
            {/^\d{1,5}$/.test(other) && link(Number(other), `Open ${Number(other)}`)}
          </label>
        )}
      </div>
    </section>
  );
}

/** The view that a port link opens. It asks the dashboard's server to proxy the port, then redirects to the proxy's URL. */
export function OpenPort() {
  const [, plural, namespace = '', name = '', port = ''] = pathParts() ?? [];
  const { error } = useLoad('page', async (signal) => {
    const body = { namespace, [plural === 'services' ? 'service' : 'pod']: name, port: Number(port) };
    const page = await fetchFromServer<{ name: string; key: string }>('/pod-pages', { method: 'POST', body, signal });
    location.replace(`http://${page.name}.localhost:${location.port || 80}/.flotilla/${page.key}`);
  });
  return error === undefined ? <p class="quiet">{`Opening port ${port} of ${name}…`}</p> : <p class="problem">{error.message}</p>;
}
