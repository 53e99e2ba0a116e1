import { openCluster, readManifests, resourceMapper } from '@flotilla/cluster';
import { ConfigError } from '@flotilla/process';
import { displayName, findResources } from '../../resources.js';
import { defineCommand } from '../command.js';
import { addKubeconfigFlag, type KubeconfigFlags } from '../kubeconfig-flag.js';

type Flags = KubeconfigFlags & { readonly filename?: string; readonly namespace?: string };

export const deleteCommand = defineCommand<Flags>({
  name: 'delete',
  arguments: '[kind] [names...]',
  description: 'Delete objects by kind and name, or those of a manifest',
  options(command) {
    addKubeconfigFlag(command);
    command
      .option('-f, --filename <file>', 'YAML or JSON; - for standard input')
      .option('-n, --namespace <name>', "namespace (default: the context's)");
  },
  async run([kind, ...names], options) {
    const client = await openCluster(options);
    const namespace = options.namespace ?? client.defaultNamespace;
    try {
      if (options.filename !== undefined) {
        const path = options.filename;
        const objects = readManifests(path, (warning) => console.error(`Warning: ${warning}`));
        if (objects.length === 0) console.log('No resources found');
        const resourceOf = resourceMapper(client);
        for (const object of objects) {
          const { name = '' } = object.metadata;
          if (name === '') throw new ConfigError(`error when deleting "${path}": resource name may not be empty`);
          await client.resource(await resourceOf(object)).delete(name, { namespace: object.metadata.namespace ?? namespace });
          console.log(`${object.kind.toLowerCase()} "${name}" deleted`);
        }
        return 0;
      }
      if (kind === undefined || names.length === 0) throw new ConfigError('specify a kind and names, or --filename');
      const [type, ...more] = await findResources(client, kind);
      if (type === undefined || more.length > 0) throw new ConfigError(`"${kind}" names several kinds; specify one`);
      for (const name of names) {
        await client.resource(type).delete(name, { namespace });
        console.log(`${displayName(type)} "${name}" deleted`);
      }
      return 0;
    } finally {
      await client.close();
    }
  },
});
