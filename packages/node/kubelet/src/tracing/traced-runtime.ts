import type { ContainerConfig, ContainerRuntime, ImageSpec } from '@flotilla/runtimes';
import type { Attributes, Tracer } from '@flotilla/tracing';

const runtimeService = 'runtime.v1.RuntimeService';
const imageService = 'runtime.v1.ImageService';

/** The CRI names of the mutating methods. Read-only calls are too frequent to trace. */
const methods: Partial<Record<keyof ContainerRuntime, readonly [service: string, method: string]>> = {
  runPodSandbox: [runtimeService, 'RunPodSandbox'],
  stopPodSandbox: [runtimeService, 'StopPodSandbox'],
  removePodSandbox: [runtimeService, 'RemovePodSandbox'],
  createContainer: [runtimeService, 'CreateContainer'],
  startContainer: [runtimeService, 'StartContainer'],
  updateContainerResources: [runtimeService, 'UpdateContainerResources'],
  stopContainer: [runtimeService, 'StopContainer'],
  removeContainer: [runtimeService, 'RemoveContainer'],
  pullImage: [imageService, 'PullImage'],
};

/**
 * Wraps a runtime so that its operations become spans in the pod's trace. Spans are named after CRI
 * methods for every runtime.
 */
export function tracedRuntime(runtime: ContainerRuntime, tracer: Tracer): ContainerRuntime {
  return new Proxy(runtime, {
    get(target, member) {
      const value: unknown = Reflect.get(target, member, target);
      if (typeof value !== 'function') return value;
      // The cast is safe: looking up an untraced method yields undefined.
      const [service, method] = methods[member as keyof ContainerRuntime] ?? [];
      return (...args: unknown[]) => {
        const call = () => Reflect.apply(value, target, args);
        if (method === undefined || tracer.current === undefined) return call();
        const attributes = { 'rpc.system': 'grpc', 'rpc.service': service, 'rpc.method': method, ...subjectOf(method, args) };
        return tracer.trace(`${service}/${method}`, { kind: 'client', attributes }, async () => call());
      };
    },
  });
}

function subjectOf(method: string, args: readonly unknown[]): Attributes {
  // The cast is safe, because `args` are the arguments of the runtime's `createContainer`.
  if (method === 'CreateContainer') return { 'k8s.container.name': (args[1] as ContainerConfig).name };
  // The cast is safe, because `args` are the arguments of the runtime's `pullImage`.
  if (method === 'PullImage') return { 'container.image.name': (args[0] as ImageSpec).image };
  return {};
}
