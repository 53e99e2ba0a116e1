import { openCluster, resourceMapper } from '@flotilla/cluster';
import { applyTarget, readManifestFiles, targetOf } from '@flotilla/cluster/internal/apply.js';
import { ConfigError } from '@flotilla/process';
import { displayName } from '../../resources.js';
import { defineCommand } from '../command.js';
import { addManifestFlags, type ManifestFlags, printWarning } from '../manifest-flags.js';

export const apply = defineCommand<ManifestFlags>({
  name: 'apply',
  description: 'Create or update the objects of a manifest; removes fields that an earlier apply set and the manifest omits',
  options: addManifestFlags,
  async run(_, flags) {
    const client = await openCluster(flags);
    try {
      const manifests = readManifestFiles(flags, printWarning);
      if (manifests.length === 0) throw new ConfigError('no objects passed to apply');
      const resourceOf = resourceMapper(client);
      const selection = { namespace: flags.namespace, defaultNamespace: client.defaultNamespace };
      for (const manifest of manifests) {
        const target = targetOf(manifest, await resourceOf(manifest.object), selection);
        const { outcome, warnings } = await applyTarget(client, target);
        for (const warning of warnings) printWarning(warning);
        console.log(`${displayName(target.type)}/${target.name} ${outcome}`);
      }
      return 0;
    } finally {
      await client.close();
    }
  },
});
