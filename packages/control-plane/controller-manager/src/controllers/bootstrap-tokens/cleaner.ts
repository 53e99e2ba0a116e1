import { resourceTypes } from '@flotilla/api';
import { done } from '@flotilla/controller-kit';
import type { Controller } from '../../controller.js';
import { unlessNotFound } from '../../shared/not-found.js';
import { expiryMs, tokenSecrets } from './tokens.js';

const name = 'token-cleaner-controller';

/** Deletes bootstrap token Secrets that have expired or have an invalid expiry. */
export const tokenCleanerController: Controller = {
  name,
  alias: 'tokencleaner',
  offByDefault: true,
  start({ informers, clock, newController }) {
    const secrets = informers.informer(resourceTypes.secrets, tokenSecrets);

    const reconcile = async (key: string, signal: AbortSignal) => {
      const secret = secrets.get(key);
      if (secret === undefined) return done;
      const leftMs = (expiryMs(secret) ?? 0) - clock.wallMs();
      if (leftMs > 0) return leftMs === Infinity ? done : { requeueAfterMs: leftMs };
      const { namespace, uid } = secret.metadata;
      await unlessNotFound(secrets.resource.delete(secret.metadata.name, { namespace, preconditions: { uid }, signal }));
      return done;
    };
    return newController(name).for(secrets).complete(reconcile);
  },
};
