import { useState } from 'preact/hooks';
import type { KubeObject } from '../api/api.js';

/**
 * A shell in a container. It runs in an iframe, because xterm.js injects inline styles, which the
 * main page's CSP forbids.
 */
export function TerminalTab({ pod }: { readonly pod: KubeObject }) {
  const containers = (pod['spec'].containers as { name: string }[]).map(({ name }) => name);
  const [container, setContainer] = useState(containers[0] ?? '');
  const query = new URLSearchParams({ namespace: pod.metadata.namespace ?? '', pod: pod.metadata.name, container });
  return (
    <section class="terminal">
      {containers.length > 1 && (
        <select aria-label="Container" value={container} onChange={(event) => setContainer(event.currentTarget.value)}>
          {containers.map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      )}
      <iframe key={container} title={`Terminal in ${container}`} src={`/terminal.html?${query}`} />
    </section>
  );
}
