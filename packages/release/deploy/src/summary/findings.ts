import { markOf } from '@flotilla/records';
import { analyseCluster, byApplication, type Finding, type View } from '@flotilla/why';
import { membersIn } from './members.ts';

/**
 * The problems that harm each application's objects in its own namespace, by its mark.
 * @param namespace undefined for all
 */
export function findingsIn(
  view: View,
  namespace: string | undefined,
  quotesLogs: boolean,
): ReadonlyMap<string, readonly Finding[]> {
  const findings = quotesLogs ? analyseCluster(view, namespace) : findingsWithoutOutput(view, namespace);
  const homes = new Set(membersIn(view, namespace).map((members) => members.namespace));
  const own = [...homes].flatMap((home) => byApplication(view, findings, home).filter((one) => one.namespace === home));
  return new Map(own.map((one) => [markOf(one), one.findings]));
}

/**
 * No cause quotes a container's output. A server that listens only on loopback can be ready, and only its log or its command
 * shows that, so the logs of pods that refuse a connection are read for that one finding, whose cause quotes neither.
 */
function findingsWithoutOutput(view: View, namespace: string | undefined): readonly Finding[] {
  const silent = { log: () => undefined, endedLogs: () => undefined, mask: () => undefined };
  const refusing = new Set<string>();
  const probing = viewWith(view, {
    ...silent,
    listens(pod, port) {
      const isOpen = view.listens(pod, port);
      if (isOpen === false) refusing.add(pod.metadata.uid);
      return isOpen;
    },
    log: (pod, ...rest) => (refusing.has(pod.metadata.uid) ? view.log(pod, ...rest) : undefined),
  });
  return [
    ...analyseCluster(probing, namespace).filter(({ reason }) => reason === 'ListensOnLoopback'),
    ...analyseCluster(viewWith(view, { ...silent, hidesOutput: true }), namespace),
  ];
}

function viewWith(view: View, overrides: Partial<View>): View {
  return new Proxy(view, {
    get(_, key) {
      const value: unknown = Reflect.get(key in overrides ? overrides : view, key);
      return typeof value === 'function' ? value.bind(view) : value;
    },
  });
}
