import type { Socket as DatagramSocket } from 'node:dgram';
import type { Server } from 'node:net';
import { type Node, resourceTypes } from '@flotilla/api';
import { ApiClient, InformerFactory, loadKubeconfig } from '@flotilla/client';
import { EventRecorder } from '@flotilla/controller-kit';
import { ConfigError, type DoorAnswer, defineDaemon, integerFlag, listFlag, requiredFlag, serveHealth } from '@flotilla/process';
import { type Options, readConfig } from './config.js';
import { type Doorkeeper, DoorSet } from './door-set.js';
import { nodePortDoors } from './node-ports.js';
import { routeToPods } from './pod-routes.js';

export const daemon = defineDaemon<Options>({
  name: 'doors',
  description: "Lets this machine's own programs into hosts that are made of namespaces",
  options(command) {
    command.option('--kubeconfig <file>', 'how to reach the API servers, to learn of node ports');
    command.option('--bind-address <ip>', 'address of the health and metrics server', '127.0.0.1');
    integerFlag(command, 'healthz-port', 'port of the health and metrics server', 10_254, { min: 0, max: 65_535 });
    command.option('--any-node-address <ip>', 'the address whose node ports lead to any node', '127.0.0.1');
    listFlag(command, 'doors', 'doors that are always open: outside-host:port=inside-host:port,…');
    listFlag(command, 'nodes', 'nodes by the addresses that they have outside and inside: 127.10.1.1=172.31.241.21,…');
  },
  async run(options, context) {
    const { clock, random, log, metrics, signal } = context;
    const config = readConfig(options);
    // Only ports of Services are reported, so this runs after the informer and the recorder exist.
    const doors = new DoorSet(supervisor(), context, (key, reason, message) => {
      const service = services.get(key);
      if (service !== undefined) recorder.warning(service, reason, message);
    });
    const fixed = config.doors.map(({ outside, inside }) => ({ protocol: 'TCP' as const, outside, inside: [inside] }));
    doors.update(fixed);
    const health = await serveHealth({
      address: options.bindAddress,
      port: options.healthzPort,
      checks: {},
      metrics,
      log,
    });
    const connection = await loadKubeconfig(requiredFlag('kubeconfig', options.kubeconfig));
    const client = new ApiClient({ connection, clock, random, log, userAgent: 'flotilla-doors' });
    const recorder = new EventRecorder({
      events: client.resource(resourceTypes.events),
      component: 'flotilla-doors',
      clock,
      random,
      log,
    });
    const factory = new InformerFactory(client);
    const services = factory.informer(resourceTypes.services);
    const look = () =>
      services.hasSynced &&
      doors.update([...fixed, ...nodePortDoors([...services.list()], config.nodes, options.anyNodeAddress)]);
    const nodes = factory.informer(resourceTypes.nodes);
    const route = (node: Node) => void routeToPods(node).catch((error: unknown) => log.warn({ err: error }, 'no route to pods'));
    nodes.addHandler({ added: route, updated: (before, node) => before.spec?.podCIDR !== node.spec?.podCIDR && route(node) });
    services.addHandler({ added: look, updated: look, deleted: look });
    // What the first list has is told of before it is complete.
    services.synced(signal).then(look, () => {});
    await factory.run(signal);
    doors.close();
    await health.close();
    await client.close();
  },
});

/** @throws ConfigError when nobody started this process who could open doors for it */
function supervisor(): Doorkeeper {
  const send = process.send?.bind(process);
  if (send === undefined) throw new ConfigError('doors are opened by the supervisor that starts this process, and there is none');
  process.on('disconnect', () => process.exit(0)); // without it, no door could be opened any more
  return {
    ask: (request) => void send(request),
    onAnswer: (listener) => {
      // The supervisor sends these alone.
      process.on('message', (answer: DoorAnswer, socket) => listener(answer, socket as Server | DatagramSocket | undefined));
    },
  };
}
