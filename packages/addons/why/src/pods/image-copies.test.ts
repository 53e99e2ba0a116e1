import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Ingress, Persisted, Pod } from '@flotilla/api';
import { analyseIngress } from '../kinds/ingress.ts';
import { make, viewOf } from '../testing/objects.ts';
import { imageProblem } from './image.ts';

const container = { name: 'c', image: 'app:1' };
const pod = make('Pod', 'p', { spec: { nodeName: 'a', containers: [container] } }) as Persisted<Pod>;
const nodeWith = (name: string, ...images: readonly string[]) => make('Node', name, { status: { images: [{ names: images }] } });
const problem = (reason: string, ...objects: readonly Persisted[]) => imageProblem(viewOf(objects), pod, container, { reason });

test('a missing image is compared with the names that the nodes have', () => {
  for (const reason of ['ErrImagePull', 'ErrImageNeverPull']) {
    const { fix } = problem(reason, nodeWith('a', 'docker.io/library/app:2', 'localhost/app:1', 'localhost/other:1'));
    assert.match(String(fix.command), /set image .*c=localhost\/app:1$/);
  }
});

test('the nodes that have a missing image are named', () => {
  const { evidence } = problem('ErrImageNeverPull', nodeWith('a'), nodeWith('b', 'docker.io/library/app:1'));
  assert.match(evidence.join(), /The image is on b,/);
});

test('a loaded image that no node provides is to be loaded again', () => {
  const message = 'Failed to get the loaded image "app:1": no ready node provides it';
  const event = make('Event', 'e', { type: 'Warning', reason: 'LoadedImageUnavailable', message, involvedObject: { uid: 'p' } });
  assert.match(problem('ErrImagePull', event).fix.text, /load or push it again/);
});

test('a node without room for a loaded image is named, instead of the pull that fails next', () => {
  const message = 'Failed to get the loaded image "app:1": no room for the image: the node evicts pods when less than 600 MiB';
  const event = make('Event', 'e', { type: 'Warning', reason: 'LoadedImageUnavailable', message, involvedObject: { uid: 'p' } });
  for (const reason of ['ErrImagePull', 'ErrImageNeverPull']) {
    const { cause, fix } = problem(reason, event);
    assert.equal(cause, 'Node a has no room on its disk for the loaded image "app:1"');
    assert.equal(fix.command, 'flotilla image prune --all');
  }
});

test("an Ingress's summary has its URL, and its address unless the name leads there", () => {
  const summaryAt = (ip: string) => {
    const status = { loadBalancer: { ingress: [{ ip, ports: [{ port: 30_081 }, { port: 30_082 }] }] } };
    const ingress = make('Ingress', 'web', { spec: { rules: [{ host: 'web.localhost' }] }, status }) as Persisted<Ingress>;
    return analyseIngress(viewOf([]), ingress).summary;
  };
  assert.match(summaryAt('127.0.0.1'), / It is at http:\/\/web\.localhost:30081\/\.$/);
  assert.match(summaryAt('127.14.1.2'), /where a browser takes this name for its own computer, .* a tunnel to 127\.14\.1\.2\.$/);
});
