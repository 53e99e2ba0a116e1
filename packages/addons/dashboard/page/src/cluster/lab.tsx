import { useState } from 'preact/hooks';
import { fetchFromServer } from '../api/api.ts';
import { isDenied, usePoll } from '../api/use-poll.ts';
import { SteadyActions } from '../shell/steady-actions.tsx';
import type { LabHost, LabProcess } from './map-model.ts';

const everyMs = 1_500;

export const undoText = 'If a fault takes the dashboard or the API away, undo it with “flotilla lab undo”.';
/** A request to undo a fault passes through these components. */
const lifelines: readonly string[] = ['dashboard', 'loadbalancer', 'port-forwarder'];

export interface Lab {
  /** The local cluster's processes. Undefined while loading, and if fault injection is unavailable. */
  readonly processes: readonly LabProcess[] | undefined;
  readonly hosts: readonly LabHost[];
  /** True if faults cannot be injected, because the cluster is not local or the user is not an administrator. */
  readonly isUnavailable: boolean;
  readonly error: string | undefined;
  readonly act: (path: string) => () => void;
}

/** The processes and hosts of a local cluster, and the faults that its supervisor can inject. */
export function useLab(): Lab {
  const processes = usePoll<{ readonly processes: readonly LabProcess[] }>('/lab/processes', everyMs);
  const hosts = usePoll<{ readonly hosts: readonly LabHost[] }>('/lab/hosts', everyMs);
  const [failure, setFailure] = useState<string>();
  const act = (path: string) => async () => {
    setFailure(undefined);
    await fetchFromServer(`/lab/${path}`, { method: 'POST' }).catch((error: Error) => setFailure(error.message));
    processes.refresh();
    hosts.refresh();
  };
  const isUnavailable = isDenied(processes.error);
  const cause = failure ?? (isUnavailable ? undefined : processes.error?.message);
  const error = cause && `${cause.replace(/\.?$/, '.')} “flotilla lab undo” undoes all faults.`;
  return { processes: processes.value?.processes, hosts: hosts.value?.hosts ?? [], isUnavailable, error, act };
}

export function UndoButton({ lab: { hosts, processes = [], act } }: { readonly lab: Lab }) {
  const hasFaults =
    hosts.some(({ cut, slow }) => cut || slow) || processes.some(({ paused, slow, wanted }) => paused || slow || !wanted);
  return (
    <button type="button" disabled={!hasFaults} onClick={act('undo')}>
      Undo all faults
    </button>
  );
}

function FaultButton({
  lab,
  label,
  name,
  path,
  question,
  isDisabled = false,
}: {
  readonly lab: Lab;
  readonly label: string;
  readonly name: string;
  readonly path: string;
  /** Asked before the fault is injected. */
  readonly question?: string | undefined;
  /** A button that does not apply keeps its place, so that the others do too. */
  readonly isDisabled?: boolean;
}) {
  return (
    <button
      type="button"
      disabled={isDisabled}
      aria-label={`${label} ${name}`}
      onClick={() => (question === undefined || confirm(question)) && lab.act(path)()}
    >
      {label}
    </button>
  );
}

export function HostActions({ lab, host: { name, cut, slow } }: { readonly lab: Lab; readonly host: LabHost }) {
  const button = (label: string, action: string, isDisabled = false) => (
    <FaultButton lab={lab} label={label} name={name} path={`hosts/${name}/${action}`} isDisabled={isDisabled} />
  );
  return (
    <SteadyActions>
      {cut ? button('Reconnect', 'join') : button('Cut off', 'cut')}
      {slow && !cut ? button('Restore speed', 'join') : button('Slow down', 'slow', cut)}
    </SteadyActions>
  );
}

export function ProcessActions({
  lab,
  process: { name, component, paused, slow, wanted },
}: {
  readonly lab: Lab;
  readonly process: LabProcess;
}) {
  const button = (label: string, action: string, isDisabled = false) => {
    const isLasting = lifelines.includes(component) && ['stop', 'pause'].includes(action);
    const question = isLasting ? `${label} ${name}? This page may stop working. To undo it, run “flotilla lab undo”.` : undefined;
    return (
      <FaultButton
        lab={lab}
        label={label}
        name={name}
        path={`processes/${name}/${action}`}
        question={question}
        isDisabled={isDisabled}
      />
    );
  };
  return (
    <SteadyActions>
      {button('Kill', 'kill')}
      {paused || slow ? button('Resume', 'resume') : button('Pause', 'pause')}
      {button('Slow down', 'slow', paused || slow)}
      {wanted ? button('Stop', 'stop') : button('Start', 'start')}
    </SteadyActions>
  );
}
