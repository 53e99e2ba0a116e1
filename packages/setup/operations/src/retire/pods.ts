import { isConsolePod, isMirror, type Pod, podIsTerminal } from '@flotilla/api';

export const podName = ({ metadata }: Pod): string => `${metadata.namespace}/${metadata.name}`;
const controllerKind = ({ metadata }: Pod) => metadata.ownerReferences?.find(({ controller }) => controller)?.kind;
/** Static pods and those of DaemonSets would come back, so they run until the machine stops. */
export const needsEviction = (pod: Pod): boolean => !podIsTerminal(pod) && !isMirror(pod) && controllerKind(pod) !== 'DaemonSet';
export const lacksController = (pod: Pod): boolean => controllerKind(pod) === undefined && !isConsolePod(pod);
