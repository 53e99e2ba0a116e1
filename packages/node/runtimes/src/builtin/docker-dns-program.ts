// A short-lived process in a pod's network namespace: `node docker-dns-program.js ADDRESS PORT udp4|udp6`. It opens the sockets
// of Docker's DNS address, and passes them to the kubelet over IPC.
import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';

const [address = '', port = '', upstreamType] = process.argv.slice(2);
const udp = createSocket('udp4').bind(Number(port), address, () => pass('udp', udp));
const tcp = createServer().listen(Number(port), address, () => pass('tcp', tcp));
const upstream = createSocket(upstreamType === 'udp6' ? 'udp6' : 'udp4').bind(0, () => pass('upstream', upstream));

function pass(name: string, socket: typeof udp | typeof tcp): void {
  process.send?.(name, socket, () => socket.close());
}
