// The least that an HTTPS proxy on Node.js and undici does: no routing, timeouts, retries, request bodies or metrics.
// Its arguments are the address and port to listen on, the files of the certificate and key, and the backend's origin.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { Pool } from 'undici';

const [host, port, certFile = '', keyFile = '', origin = ''] = process.argv.slice(2);
const pool = new Pool(origin);

createServer({ cert: readFileSync(certFile), key: readFileSync(keyFile) }, ({ url: path = '/', headers }, response) => {
  pool.dispatch(
    { method: 'GET', path, headers },
    {
      onRequestStart() {},
      onResponseStart: (_controller, code, received) => void response.writeHead(code, received),
      onResponseData: (_controller, chunk) => void response.write(chunk),
      onResponseEnd: () => void response.end(),
      onResponseError: (_controller, error) => void response.destroy(error),
    },
  );
}).listen(Number(port), host);
