import type { ApiClient } from '@flotilla/client';
import { createSignInLink } from '@flotilla/client/sign-in-link';
import type { ProcessSpec } from '@flotilla/cluster';

/** Makes a link that signs a browser in, once. @returns undefined for a cluster without a dashboard, and when the API does not answer */
export async function signInLink(client: ApiClient, specs: readonly ProcessSpec[]): Promise<string | undefined> {
  const dashboard = specs.find(({ component }) => component === 'dashboard');
  if (dashboard === undefined) return undefined;
  return createSignInLink(client, `http://${dashboard.address}`).catch(() => undefined);
}
