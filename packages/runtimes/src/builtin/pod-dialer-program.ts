// A program of its own that runs in a pod's network namespace: for each port that the kubelet names it sends back an open connection.
import { connectLocalhost } from './localhost.js';
import type { DialAnswer, DialRequest } from './pod-dialer.js';

process.on('message', ({ id, port }: DialRequest) => {
  const answer = (message: DialAnswer) => process.send?.(message);
  connectLocalhost(port).then(
    (socket) => process.send?.({ id } satisfies DialAnswer, socket),
    (error: Error) => answer({ id, refused: error.message }),
  );
});
