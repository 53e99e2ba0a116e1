// A helper process in a pod's network namespace. It connects to each port that the
// kubelet requests and passes the socket back over IPC.
import { connectLocalhost, connectTo } from './localhost.ts';
import type { DialRequest, DialResponse } from './pod-dialer.ts';

process.on('message', ({ id, port, host }: DialRequest) => {
  const answer = (message: DialResponse) => process.send?.(message);
  (host === undefined ? connectLocalhost(port) : connectTo(host, port)).then(
    (socket) => process.send?.({ id } satisfies DialResponse, socket),
    (error: Error) => answer({ id, refused: error.message }),
  );
});
