import { hasReason, resourceTypes } from '@flotilla/api';
import type { SessionOptions } from '@flotilla/deploy';

/** For what goes into the namespace before the release's objects. The plan has made sure that it exists, or may be created. */
export async function createNamespace(
  { client, signal }: Pick<SessionOptions, 'client' | 'signal'>,
  name: string,
): Promise<void> {
  await client
    .resource(resourceTypes.namespaces)
    .create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name }, spec: {} }, { signal })
    .catch((error: unknown) => {
      if (!hasReason(error, 'AlreadyExists', 'Forbidden')) throw error;
    });
}
