/** The pod's web server. Its source text runs as a separate program. */
function serve(): void {
  process.on('SIGTERM', () => process.exit());
  process
    .getBuiltinModule('node:http')
    .createServer(async ({ headers, socket }, response) => {
      const [url] = [headers['x-fetch']].flat();
      if (url === undefined) return void response.end(headers['x-real-ip'] ?? socket.remoteAddress);
      const fetched = fetch(url, { signal: AbortSignal.timeout(3_000) }).then((answer) => answer.text());
      response.end(await fetched.catch((error: Error) => error.name));
    })
    .prependListener('request', (_, response) => response.setHeader('connection', 'close'))
    .listen(8_080, '::');
}

/** A DaemonSet with the hostPort 8080. Its pods respond with the client's address, or with what they get from the URL in `X-Fetch`. */
export const echoPods = {
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  metadata: { name: 'echo' },
  spec: {
    selector: { matchLabels: { app: 'echo' } },
    template: {
      metadata: { labels: { app: 'echo' } },
      spec: {
        containers: [
          {
            name: 'echo',
            image: 'flotilla/hello',
            command: ['node', '-e', `(${serve})()`],
            ports: [{ containerPort: 8_080, hostPort: 8_080 }],
          },
        ],
      },
    },
  },
};
