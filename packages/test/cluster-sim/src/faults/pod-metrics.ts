import type { Wire } from '@flotilla/client';
import type { ScriptedRuntime } from '@flotilla/kubelet/scripted-runtime';

const metricsPath = /^\/apis\/metrics\.k8s\.io\/v1beta1\/pods\b/;

/**
 * Stands in for the metrics server, with the current memory of all pods.
 * @param machines returns undefined while the cluster has no metrics server
 */
export function servingPodMetrics(server: Wire, machines: () => readonly { runtime: ScriptedRuntime }[] | undefined): Wire {
  return {
    send(request, listener) {
      const measured = metricsPath.test(request.url) ? machines() : undefined;
      if (measured === undefined) return server.send(request, listener);

      void Promise.all(measured.map(({ runtime }) => metricsOf(runtime))).then((items) => {
        listener.head(200, {});
        listener.data(JSON.stringify({ metadata: {}, items: items.flat() }));
        listener.end();
      });
      return () => {};
    },
  };
}

async function metricsOf(runtime: ScriptedRuntime): Promise<readonly object[]> {
  const stats = await runtime.containerStats();
  const { sandboxes, containers } = runtime.state;
  return Array.from(sandboxes.values(), ({ id, name, namespace }) => ({
    metadata: { name, namespace },
    containers: [...containers.values()]
      .filter(({ podSandboxId }) => podSandboxId === id)
      .map((container) => ({ name: container.name, usage: { memory: String(stats.get(container.id)?.memoryBytes ?? 0) } })),
  }));
}
