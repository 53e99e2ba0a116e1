import type { ContainerConfig, ContainerRuntime, ImageSpec } from '@flotilla/runtimes';
import type { Attributes, Tracer } from '@flotilla/tracing';

const [runtimeService, imageService] = ['runtime.v1.RuntimeService', 'runtime.v1.ImageService'];

/** What changes something, by its name in CRI. What only looks is asked for all the time. */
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

/** A runtime whose operations are spans of the pods that they are done for, named as calls of CRI whatever the runtime is. */
export function tracedRuntime(runtime: ContainerRuntime, tracer: Tracer): ContainerRuntime {
  return new Proxy(runtime, {
    get(target, member) {
      const value: unknown = Reflect.get(target, member, target);
      if (typeof value !== 'function') return value;
      const [service, method] = methods[member as keyof ContainerRuntime] ?? []; // undefined for what is none of them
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
  if (method === 'CreateContainer') return { 'k8s.container.name': (args[1] as ContainerConfig).name }; // its parameter
  if (method === 'PullImage') return { 'container.image.name': (args[0] as ImageSpec).image }; // its parameter
  return {};
}
