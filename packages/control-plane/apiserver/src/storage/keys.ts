import type { Definition } from '@flotilla/api';

/**
 * Storage keys, in the same layout as Kubernetes uses in etcd: `/registry/pods/default/web-1`,
 * `/registry/namespaces/default`, `/registry/services/specs/default/web`.
 */
export class Keys {
  readonly #prefix: string;

  /** @param prefix the value of `--etcd-prefix`, such as `/registry` */
  constructor(prefix: string) {
    this.#prefix = `/${prefix.split('/').filter(Boolean).join('/')}/`;
  }

  /** Returns a resource's key prefix. It ends with a slash, so that it does not match a resource with a longer name. */
  resource(storagePath: string): string {
    return `${this.#prefix}${storagePath}/`;
  }

  /** The prefix of the objects of one namespace, or of the whole resource. */
  collection(definition: Definition, namespace: string | undefined): string {
    const resource = this.resource(definition.storagePath);
    return definition.namespaced && namespace !== undefined ? `${resource}${namespace}/` : resource;
  }

  object(definition: Definition, namespace: string | undefined, name: string): string {
    return this.collection(definition, namespace) + name;
  }
}

export function keyBytes(key: string): Uint8Array {
  return Buffer.from(key, 'utf8');
}

export function keyText(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.byteLength).toString('utf8');
}
