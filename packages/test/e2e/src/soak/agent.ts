import { randomUUID } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

/**
 * The program of every long-running pod in the soak test. It arrives by ConfigMap, so it imports only from Node.js. It records evidence
 * in /witness, a directory that all machines share and no fault touches.
 */
const { IDENTITY, POD_IP = '', VERSION, VAULT_SERVICE_HOST = '' } = process.env;
const tickMs = 250;
const udpPorts = { allowed: 9_001, denied: 9_002 };

const roles: Readonly<Record<string, () => void>> = {
  /**
   * A server that stores IDs on a volume, to detect lost writes. `PUT /ID` is acknowledged once the ID is on
   * disk; `GET` lists all IDs.
   */
  ledger() {
    createServer(({ method, url = '/' }, response) => {
      try {
        // The leading newline ends a line that a full disk cut short.
        if (method === 'PUT') appendFileSync('/data/ledger', `\n${url.slice(1)}`, { flush: true });
        response.end(method === 'GET' ? readFileSync('/data/ledger') : '');
      } catch (error) {
        response.writeHead(500).end(String(error));
      }
    }).listen(8_080);
  },
  web() {
    createServer((_, response) => response.end(VERSION)).listen(8_080);
  },
  vault() {
    writeFileSync('/witness/vault-ip', POD_IP);
    for (const [name, port] of Object.entries(udpPorts))
      createSocket('udp4', (sender) => appendFileSync(`/witness/${name}`, `${new Date().toISOString()} ${sender}\n`)).bind(port);
  },
  /**
   * Tests the NetworkPolicy: sends UDP packets to the `vault` pod's allowed and denied ports, directly and
   * through its Service, each from a new socket.
   */
  sender() {
    setInterval(() => {
      const podIp = existsSync('/witness/vault-ip') ? readFileSync('/witness/vault-ip', 'utf8') : '';
      for (const address of [podIp, VAULT_SERVICE_HOST].filter((ip) => ip !== ''))
        for (const port of Object.values(udpPorts)) {
          const socket = createSocket('udp4');
          socket.send(`${POD_IP} to ${address}`, port, address, () => socket.close());
        }
    }, tickMs);
  },
};

const instance = randomUUID();
setInterval(() => appendFileSync(`/witness/heartbeats-${IDENTITY}`, `${instance}\n`), tickMs);
process.once('SIGTERM', () => process.exit());
roles[process.argv[2] ?? '']?.();
