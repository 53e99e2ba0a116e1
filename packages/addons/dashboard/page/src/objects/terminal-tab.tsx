import type { PodStatus } from '@flotilla/api';
import { useEffect, useRef, useState } from 'preact/hooks';
import { api, type KubeObject } from '../api/api.ts';
import { useLoad } from '../api/use-poll.ts';

/**
 * A shell in a container. It runs in an iframe, because xterm.js injects inline styles, which the
 * main page's CSP forbids.
 */
export function TerminalTab({ pod, isShown }: { readonly pod: KubeObject; readonly isShown: boolean }) {
  const { namespace = '', name, annotations } = pod.metadata;
  const containers = (pod['spec'].containers as { name: string }[]).map((one) => one.name);
  const preferred = containers.find((one) => one === annotations?.['kubectl.kubernetes.io/default-container']);
  const [container, setContainer] = useState(preferred ?? containers[0] ?? '');
  // Each container that was selected keeps its shell. Its number counts the reconnections.
  const [shells, setShells] = useState<ReadonlyMap<string, number>>(new Map([[container, 0]]));
  const select = (selected: string, reconnections = 0) => {
    setContainer(selected);
    setShells(new Map(shells).set(selected, (shells.get(selected) ?? 0) + reconnections));
  };
  // While the review fails, the terminal shows its own error.
  const { value: isAllowed = true } = useLoad('review', () => mayExec(namespace, name), Infinity, shells);

  const section = useRef<HTMLElement>(null);
  useEffect(() => {
    if (isShown) section.current?.querySelector<HTMLIFrameElement>('iframe:not([hidden])')?.contentWindow?.focus();
  }, [isShown]);

  const obstacle = isAllowed
    ? whyNotRunning(pod['status'] ?? {}, container)
    : `Your account cannot open a terminal in namespace ${namespace}. That takes the permission to create pods/exec, which the role “edit” has.`;
  return (
    <section class="terminal" hidden={!isShown} ref={section}>
      <div class="bar">
        {containers.length > 1 && (
          <select aria-label="Container" value={container} onChange={(event) => select(event.currentTarget.value)}>
            {containers.map((one) => (
              <option key={one}>{one}</option>
            ))}
          </select>
        )}
        <button type="button" onClick={() => select(container, 1)}>
          Reconnect
        </button>
        {obstacle !== undefined && (
          <span class="problem" role="alert">
            {obstacle}
          </span>
        )}
      </div>
      {isAllowed &&
        [...shells].map(([one, reconnections]) => (
          <iframe
            key={`${one} ${reconnections}`}
            hidden={one !== container}
            title={`Terminal in ${one}`}
            src={`/terminal.html?${new URLSearchParams({ namespace, pod: name, container: one })}`}
          />
        ))}
    </section>
  );
}

async function mayExec(namespace: string, name: string): Promise<boolean> {
  const resourceAttributes = { verb: 'create', resource: 'pods', subresource: 'exec', namespace, name };
  const body = { apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectAccessReview', spec: { resourceAttributes } };
  return (await api('/apis/authorization.k8s.io/v1/selfsubjectaccessreviews', { method: 'POST', body }))['status'].allowed;
}

function whyNotRunning({ containerStatuses = [] }: PodStatus, container: string): string | undefined {
  const { running, waiting, terminated } = containerStatuses.find(({ name }) => name === container)?.state ?? {};
  if (running !== undefined) return undefined;
  const reason = terminated === undefined ? (waiting?.reason ?? 'not started') : `exited with code ${terminated.exitCode}`;
  return `A terminal needs a running container, and ${container} is not running: ${reason}. The Summary and Logs tabs tell why.`;
}
