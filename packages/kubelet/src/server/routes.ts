import { jsonText, type Pod } from '@flotilla/api';
import type { Clock } from '@flotilla/base';
import { type Metrics, metricsText } from '@flotilla/process';
import type { ContainerRuntime } from '@flotilla/runtimes';
import type { EndedLogs } from '../logs/ended-logs.js';
import type { Readiness } from '../node/node-object.js';
import type { VolumeStats } from '../volumes/csi/volume-stats.js';
import { containerLogs } from './container-logs.js';
import { endedLogRoute } from './ended-log-route.js';
import { HttpError } from './http-error.js';
import { localVolumes } from './local-volumes.js';
import { resourceMetrics } from './resource-metrics.js';
import type { Route } from './server.js';
import { statsSummary } from './stats-summary.js';
import { streamRoutes } from './streams/stream-routes.js';
import { systemLogs } from './system-logs.js';
import { volumeMetrics } from './volume-metrics.js';

export interface RouteDeps {
  readonly runtime: ContainerRuntime;
  readonly metrics: Metrics;
  readonly probeMetrics: Metrics;
  readonly nodeName: string;
  readonly rootDir: string;
  /** Undefined where the machine's logs are not served. */
  readonly systemLogDir: string | undefined;
  /** False: logs, exec, attach, port forwarding and `/configz` are refused. */
  readonly debuggingHandlers?: boolean;
  readonly endedLogs: EndedLogs;
  readonly clock: Pick<Clock, 'wallMs'>;
  /** The `KubeletConfiguration` that is in force. */
  readonly configuration: Readonly<Record<string, unknown>>;
  readiness(): Readiness;
  /** Every pod of this node with its newest status. */
  pods(): readonly Pod[];
  volumeStats(): Promise<ReadonlyMap<string, readonly VolumeStats[]>>;
}

const plainText = { 'content-type': 'text/plain; charset=utf-8' };
const prometheusText = { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' };

/** Everything but health, `/pods`, metrics, statistics and volume provisioning. It comes first, and so hides the routes below. */
const debuggingDisabled: Route = {
  path: /^\/(?!(?:healthz|livez|readyz|pods|metrics|stats|localVolumes)(?:\/|$))/,
  methods: ['GET', 'HEAD', 'POST'],
  handle: () => Promise.reject(new HttpError(405, 'Debug endpoints are disabled.')),
  upgrade: () => Promise.reject(new HttpError(405, 'Debug endpoints are disabled.')),
};

/** The kubelet's paths. A new one is one more entry here. */
export function routes(deps: RouteDeps): readonly Route[] {
  return [
    ...(deps.debuggingHandlers === false ? [debuggingDisabled] : []),
    {
      path: /^\/(?:healthz|livez)(?:\/(?:ping|log|syncloop))?$/,
      anonymous: true,
      async handle(_request, response) {
        response.writeHead(200, plainText).end('ok');
      },
    },
    {
      path: /^\/readyz$/,
      anonymous: true,
      async handle(_request, response) {
        const { ready, message } = deps.readiness();
        response.writeHead(ready ? 200 : 503, plainText).end(ready ? 'ok' : message);
      },
    },
    {
      path: /^\/(?:pods|runningpods)\/?$/,
      async handle(_request, response) {
        const body = jsonText({ kind: 'PodList', apiVersion: 'v1', metadata: {}, items: deps.pods() });
        response.writeHead(200, { 'content-type': 'application/json' }).end(body);
      },
    },
    {
      path: /^\/configz$/,
      async handle(_request, response) {
        const body = JSON.stringify({ kubeletconfig: deps.configuration });
        response.writeHead(200, { 'content-type': 'application/json' }).end(body);
      },
    },
    {
      path: /^\/containerLogs\/([^/]+)\/([^/]+)\/([^/]+)$/,
      handle: (request, response) => containerLogs(deps, request, response),
    },
    endedLogRoute(deps.endedLogs),
    systemLogs(deps.systemLogDir),
    ...streamRoutes(deps),
    ...localVolumes(deps.rootDir),
    {
      path: /^\/metrics$/,
      async handle(_request, response) {
        const [own, volumes] = await Promise.all([metricsText(deps.metrics), deps.volumeStats()]);
        response.writeHead(200, prometheusText).end(own + volumeMetrics(volumes));
      },
    },
    {
      path: /^\/metrics\/probes$/,
      async handle(_request, response) {
        response.writeHead(200, prometheusText).end(await metricsText(deps.probeMetrics));
      },
    },
    {
      path: /^\/metrics\/cadvisor$/,
      async handle(_request, response) {
        const { cadvisorMetrics } = await import('./cadvisor/cadvisor-metrics.js'); // not every cluster draws dashboards
        response.writeHead(200, prometheusText).end(await cadvisorMetrics(deps));
      },
    },
    {
      path: /^\/metrics\/resource$/,
      async handle(_request, response) {
        response.writeHead(200, prometheusText).end(await resourceMetrics(deps));
      },
    },
    {
      path: /^\/stats\/summary$/,
      async handle(_request, response) {
        response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(await statsSummary(deps)));
      },
    },
  ];
}
