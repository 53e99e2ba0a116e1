import type { Pod } from '@flotilla/api';

/** Calls `read`, or returns what it last returned for this pod and name, possibly to an earlier kubelet. */
export type CachedRead = <T>(pod: Pod, name: string, read: () => Promise<T>) => Promise<T>;

export const uncachedRead: CachedRead = (_pod, _name, read) => read();
