import { ConfigError } from '@flotilla/base';
import { findApplication } from './find-application.ts';
import { History } from './history.ts';
import { nameIn } from './objects.ts';
import type { ReleaseRecord } from './record.ts';
import type { Session } from './session.ts';

/** A record without the objects' content, which includes the values of Secrets. */
export interface ListedRelease
  extends Pick<ReleaseRecord, 'number' | 'result' | 'origin' | 'returnsTo' | 'time' | 'user' | 'commit' | 'images'> {
  readonly app: string;
  /** Such as `deployment/web`. */
  readonly objects: readonly string[];
}

/**
 * Lists the recorded releases of one application or of a whole namespace, oldest first.
 * @throws ConfigError
 */
export async function listReleases(
  options: Pick<Session, 'client' | 'signal'> & { readonly namespace: string | undefined },
  app: string | undefined,
): Promise<{ readonly releases: readonly ListedRelease[]; readonly warnings: readonly string[] }> {
  const namespace = options.namespace ?? options.client.defaultNamespace;
  const histories =
    app === undefined
      ? await History.openAll(options, namespace)
      : [await History.open(options, await findApplication(options, app))];
  if (histories === undefined)
    throw new ConfigError(`you may not read the records of releases, which are Secrets in namespace ${namespace}`);

  return {
    releases: histories.flatMap(({ application, records }) =>
      records.map(({ number, result, origin, returnsTo, time, user, commit, images, objects }) => ({
        app: application.name,
        number,
        result,
        origin,
        returnsTo,
        time,
        user,
        commit,
        images,
        objects: objects.map((object) => nameIn(namespace, object)),
      })),
    ),
    warnings: histories.flatMap(({ application, warnings }) => warnings.map((warning) => `${application.name}: ${warning}`)),
  };
}
