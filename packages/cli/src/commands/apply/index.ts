import { hasReason, type KubernetesObject } from '@flotilla/api';
import type { ApiClient, ServedResource } from '@flotilla/client';
import { checkAppliedName, openCluster, readManifests, resourceMapper } from '@flotilla/cluster';
import { ConfigError } from '@flotilla/process';
import { displayName } from '../../resources.js';
import { defineCommand } from '../command.js';
import { addKubeconfigFlag, type KubeconfigFlags } from '../kubeconfig-flag.js';

type Flags = KubeconfigFlags & { readonly filename: string };

export const apply = defineCommand<Flags>({
  name: 'apply',
  description: 'Create or update the objects of a manifest; removes fields that an earlier apply set and the manifest omits',
  options(command) {
    addKubeconfigFlag(command);
    command.requiredOption('-f, --filename <file>', 'YAML or JSON; - for standard input');
  },
  async run(_, options) {
    const client = await openCluster(options);
    try {
      const { filename: path } = options;
      const objects = readManifests(path, (warning) => console.error(`Warning: ${warning}`));
      if (objects.length === 0) throw new ConfigError('no objects passed to apply');
      const resourceOf = resourceMapper(client);
      for (const object of objects) {
        const type = await resourceOf(object);
        checkAppliedName(object, type, client.defaultNamespace, path);
        console.log(`${displayName(type)}/${object.metadata.name} ${await applyOnServer(client, type, object)}`);
      }
      return 0;
    } finally {
      await client.close();
    }
  },
});

/** Server-side apply. The manifest wins over other field managers, as with `kubectl apply`. */
async function applyOnServer(
  client: ApiClient,
  type: ServedResource,
  object: KubernetesObject,
): Promise<'created' | 'configured'> {
  const resource = client.resource<KubernetesObject>(type);
  // Drop managedFields, which a manifest saved from "get -o yaml" contains and server-side apply rejects.
  const { managedFields: _, ...metadata } = object.metadata;
  const { name = '', namespace = client.defaultNamespace } = metadata;
  const existing = await resource.get(name, { namespace }).catch((error: unknown) => {
    if (!hasReason(error, 'NotFound')) throw error;
  });
  await resource.patch(name, { ...object, metadata }, { type: 'apply', namespace, fieldManager: 'flotilla', force: true });
  return existing === undefined ? 'created' : 'configured';
}
