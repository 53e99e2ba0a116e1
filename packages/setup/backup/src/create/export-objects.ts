import { apiVersionOf, StatusError } from '@flotilla/api';
import { type ApiClient, discover, type ServedResource } from '@flotilla/client';
import { jsonLine } from '../archive/json-lines.js';
import { discoveryTimeoutMs, pageItems } from '../limits.js';
import type { Reporter } from '../reporter.js';

/**
 * Lists what the restore of a single namespace needs. Unlike the store's values, these objects are
 * decrypted and in a served version, so any cluster can create them.
 */
export async function* exportObjects(client: ApiClient, reporter: Reporter): AsyncGenerator<Buffer> {
  const { resources, failed } = await discover(client, AbortSignal.timeout(discoveryTimeoutMs));
  const warn = (what: string, error: Error) => reporter.warn(`a restore with --namespace will lack ${what}: ${error.message}`);
  for (const [version, error] of failed) if (!version.startsWith('metrics.k8s.io/')) warn(version, error);
  for (const type of resources.filter(isExported)) {
    try {
      let next: string | undefined;
      do {
        const { items, metadata } = await client.resource(type).list({ limit: pageItems, ...(next && { continue: next }) });
        for (const item of items) yield jsonLine({ ...item, apiVersion: apiVersionOf(type), kind: type.kind });
        next = metadata.continue;
      } while (next);
    } catch (error) {
      // Tolerate a failure to list a custom resource, so that one broken conversion webhook does not prevent all backups.
      if (!(error instanceof StatusError && type.group.includes('.'))) throw error;
      warn(`${type.plural}.${type.group}`, error);
    }
  }
}

function isExported({ group, plural, namespaced, verbs }: ServedResource): boolean {
  if (!namespaced) return group === '' && ['namespaces', 'persistentvolumes'].includes(plural);
  const isEvent = plural === 'events' && ['', 'events.k8s.io'].includes(group);
  return !isEvent && verbs.includes('list') && verbs.includes('create');
}
