import type { KubernetesObject, ResourceType } from '@flotilla/api';
import { type ApiClient, type Informer, InformerFactory } from '@flotilla/client';

type Released = Parameters<InformerFactory['release']>[0];

/** One controller's view of the shared informers: the same caches, but `informer.resource` writes with the controller's client. */
export class AccountInformers extends InformerFactory {
  readonly #shared: InformerFactory;
  readonly #client: ApiClient;
  readonly #originals = new WeakMap<Released, Released>();

  constructor(shared: InformerFactory, client: ApiClient) {
    super(client);
    this.#shared = shared;
    this.#client = client;
  }

  override informer<T extends KubernetesObject>(type: ResourceType<T>, options?: Informer<T>['options']): Informer<T> {
    const informer = this.#shared.informer(type, options);
    const resource = this.#client.resource(type);
    const view = new Proxy(informer, {
      get(target, name) {
        const value: unknown = name === 'resource' ? resource : Reflect.get(target, name);
        // Bind methods, because private fields are not reachable through a proxy.
        return typeof value === 'function' ? value.bind(target) : value;
      },
    });
    this.#originals.set(view, informer);
    return view;
  }

  override release(informer: Released): void {
    this.#shared.release(this.#originals.get(informer) ?? informer);
  }
}
