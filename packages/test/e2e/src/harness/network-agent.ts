/**
 * A pod for network tests. On port 8080, `/get/URL` fetches a URL (names over IPv4), `/datagrams` lists what UDP port 9000 has received, and any other
 * path returns the node, the client and a payload of many packets. Port 8443 is an admission webhook that denies everything.
 */
const agent = `const { NODE, TLS } = process.env; const datagrams = [];
process.on('SIGTERM', () => process.exit());
require('dgram').createSocket('udp6', (data) => datagrams.push(data)).bind(9000);
require('http').createServer(({ url, headers, socket }, response) => {
  if (url === '/datagrams') return response.end(datagrams.join(' '));
  if (!url.startsWith('/get/')) return response.end(NODE + ' ' + (headers['x-real-ip'] ?? socket.remoteAddress.replace('::ffff:', '')) + '\\n' + 'pod-payload '.repeat(2000));
  const target = url.slice(5);
  require(target.split(':')[0]).get(target, { agent: false, family: 4, rejectUnauthorized: false }, (body) => body.pipe(response)).on('error', () => socket.destroy());
}).listen(8080, '::', () => console.log('listening on ' + NODE));
require('https').createServer({ key: TLS, cert: TLS }, async (request, response) => {
  const { apiVersion, kind, request: { uid } } = await require('stream/consumers').json(request);
  response.setHeader('content-type', 'application/json');
  response.end(JSON.stringify({ apiVersion, kind, response: { uid, allowed: false, status: { message: 'denied on ' + NODE } } }));
}).listen(8443);`;

/**
 * The agent's pod and Service, both named `on-NODE`.
 * @param tls the webhook's key and certificate
 */
export function networkAgent(node: string, tls: string): readonly object[] {
  const metadata = { name: `on-${node}`, labels: { node } };
  const env = Object.entries({ NODE: node, TLS: tls }).map(([name, value]) => ({ name, value }));
  const ports = [
    { name: 'http', port: 8_080 },
    { name: 'webhook', port: 443, targetPort: 8_443 },
    { name: 'datagrams', port: 9_000, protocol: 'UDP' },
  ];
  const containers = [{ name: 'agent', image: 'flotilla/hello', command: ['node', '-e', agent], env }];
  return [
    { apiVersion: 'v1', kind: 'Pod', metadata, spec: { nodeName: node, containers } },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata,
      spec: { type: 'NodePort', ipFamilyPolicy: 'PreferDualStack', selector: { node }, ports },
    },
  ];
}
