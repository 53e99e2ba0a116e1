import type { Pod } from '@flotilla/api';

/** Records Events for pods. Never throws or blocks. */
export interface EventSink {
  /** @param container the container's name, where the event is about one */
  record(
    pod: Pod,
    type: 'Normal' | 'Warning',
    reason: string,
    message: string,
    container?: string,
    annotations?: Readonly<Record<string, string>>,
  ): void;
}
