import { useEffect, useState } from 'preact/hooks';
import type { KubeObject } from '../api/api.ts';
import { countText, type Resource, resourceOf } from '../api/resources.ts';
import { namespaceQuery } from '../shell/namespace-picker.tsx';
import { listPath, navigate, objectPath } from '../shell/routing.tsx';
import { cordon, drain, podsToEvict, remove, restart, restartable, runNow, scalable, scale } from './actions.ts';

interface ActionBarProps {
  readonly resource: Resource;
  readonly object: KubeObject;
  readonly reload: () => void;
}

/** The common actions on an object. Destructive ones ask for confirmation. */
export function ActionBar({ resource, object, reload }: ActionBarProps) {
  const [said, setSaid] = useState<{ text: string; isError: boolean }>();
  const [draining, setDraining] = useState<AbortController>();
  const [running, setRunning] = useState(0);
  // Abort a drain on unmount: the user could no longer see what blocks it, or stop it.
  useEffect(() => () => draining?.abort(), [draining]);

  const { plural } = resource;
  const { name } = object.metadata;
  const run = (doing: string, action: () => Promise<unknown>, done?: string) => async () => {
    setRunning((count) => count + 1);
    setSaid({ text: `${doing}…`, isError: false });
    try {
      await action();
      const result = done === undefined ? undefined : { text: done, isError: false };
      setSaid((before) => (before?.text === `${doing}…` ? result : before));
      reload();
    } catch (error) {
      setSaid({ text: (error as Error).message, isError: true });
    }
    setRunning((count) => count - 1);
  };

  const askReplicas = () => {
    const answer = prompt(`Number of replicas for ${name}:`, String(object['spec']?.replicas ?? 1));
    if (answer === null) return;
    if (!/^\d{1,9}$/.test(answer.trim()))
      return setSaid({
        text: `Not scaled: “${answer}” is not a number of replicas. Enter an integer, such as 0 or 3.`,
        isError: true,
      });
    const replicas = Number(answer);
    void run('Scaling', () => scale(resource, object, replicas), `Requested ${countText(replicas, 'replica')}.`)();
  };

  const askDrain = async () => {
    const lost = (await podsToEvict(object))
      .filter(({ metadata }) => metadata.ownerReferences === undefined)
      .map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
    const warning = lost.length === 0 ? '' : ` These pods have no controller and will not be recreated: ${lost.join(', ')}.`;
    if (!confirm(`Evict all pods from ${name}?${warning}`)) return;
    const showMessage = (text: string) => setSaid({ text, isError: false });
    const stop = new AbortController();
    setDraining(stop);
    void run('Draining', () => drain(resource, object, showMessage, stop.signal))().then(() => setDraining(undefined));
  };

  const askDelete = () => {
    if (!confirm(`Delete ${resource.kind} ${name}?`)) return;
    void run('Deleting', async () => {
      await remove(resource, object);
      navigate(listPath(resource, namespaceQuery()));
    })();
  };

  const isClosed = object['spec']?.unschedulable === true;
  return (
    <>
      <div class="actions" data-running={running > 0 || undefined}>
        {scalable.includes(plural) && (
          <button type="button" disabled={running > 0} onClick={askReplicas}>
            Scale
          </button>
        )}
        {restartable.includes(plural) && (
          <button
            type="button"
            disabled={running > 0}
            onClick={run('Restarting', () => restart(resource, object), 'Requested a restart.')}
          >
            Restart
          </button>
        )}
        {plural === 'deployments' && (
          <button type="button" onClick={() => navigate(objectPath(resource, object.metadata.namespace, name, 'revisions'))}>
            Roll back
          </button>
        )}
        {plural === 'nodes' && (
          <>
            <button
              type="button"
              disabled={running > 0}
              onClick={run(isClosed ? 'Uncordoning' : 'Cordoning', () => cordon(resource, object, !isClosed))}
            >
              {isClosed ? 'Uncordon' : 'Cordon'}
            </button>
            {draining === undefined ? (
              <button type="button" disabled={running > 0} onClick={run('Listing pods', askDrain)}>
                Drain
              </button>
            ) : (
              <button type="button" onClick={() => draining.abort()}>
                Stop draining
              </button>
            )}
          </>
        )}
        {plural === 'cronjobs' && (
          <button
            type="button"
            disabled={running > 0}
            onClick={run('Starting', async () => {
              const jobs = resourceOf('batch', 'jobs');
              const job = await runNow(resource, object);
              if (jobs !== undefined) navigate(objectPath(jobs, object.metadata.namespace, job));
            })}
          >
            Run now
          </button>
        )}
        {resource.verbs.includes('delete') && (
          <button type="button" class="danger" disabled={running > 0} onClick={askDelete}>
            Delete
          </button>
        )}
      </div>
      {said !== undefined && (
        <span role="status" class={`said ${said.isError ? 'problem' : 'quiet'}`}>
          {said.text}
        </span>
      )}
    </>
  );
}
