import { linkNames, networkLinkOf, resourceTypes } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import {
  type Application,
  applicationOf,
  findApplication,
  findSame,
  History,
  holdsData,
  ignoreForbidden,
  kindOf,
  type Live,
  namesOf,
  outlasting,
  type Session,
  setApplication,
  userName,
  withoutRepeats,
} from '@flotilla/records';
import { isUnwrittenFile, keptNames, type Leftovers, type Protected, sortLeftovers } from './plan/leftovers.ts';
import { printPlan, type Row } from './plan/render.ts';
import { readMembers } from './record/members.ts';
import { readUnfinishedCopies } from './record/unfinished-copies.ts';
import { occupiedReason } from './run/occupants.ts';
import { removeObjects } from './run/run-steps.ts';
import { type SessionOptions, withSession } from './run/with-session.ts';

export interface RemovalOptions extends SessionOptions {
  readonly app: string;
  /** Also removes claims, volumes, namespaces and CRDs. */
  readonly withData?: boolean | undefined;
  /** Removes what a killed copy of data has left on this machine. */
  cleanUpCopy?(application: Application): Promise<void>;
}

/**
 * Removes an application and its records. If objects stay, so does one record that names them.
 * @throws ConfigError or StatusError
 */
export async function removeApplication(options: RemovalOptions): Promise<boolean> {
  const application = { namespace: options.namespace ?? options.client.defaultNamespace, name: options.app };
  // A first release that was killed during its copy may have no record.
  const hasCopy = (await readUnfinishedCopies(options, application)).length > 0;
  if (!hasCopy) await findApplication(options, options.app);

  const namespaces = await withSession(options, [application.namespace], async (session) => {
    const history = await outlasting(session, () => History.open(session, application));
    const leftovers = await outlasting(session, () => planRemoval(session, history, options.withData === true));
    const rows = [
      ...leftovers.removable.map(
        (object): Row => ({ verb: 'remove', object, details: erasesData(object) ? 'with its data' : '' }),
      ),
      ...leftovers.protected.map((object): Row => ({ verb: 'keep', object, details: `because ${object.reason}` })),
    ];
    const title = `the removal of ${application.name}`;
    printPlan(session, { steps: [], warnings: [], unchecked: [] }, { title, rows, warnings: history.warnings });
    if (options.isDryRun) return undefined;

    const claims = leftovers.removable.filter(erasesData);
    if (claims.length > 0 && (await options.ask?.(`This erases the data of ${namesOf(session, claims)}. Continue?`)) === false)
      throw new ConfigError('nothing was removed');

    session.print('');
    if (hasCopy) await options.cleanUpCopy?.(application);
    // The claims join first, because nothing else leads to them once their StatefulSet is gone.
    const all = [...leftovers.removable, ...leftovers.protected];
    const joining = all.filter(({ live }) => applicationOf(live) === undefined);
    for (const claim of joining) await setApplication(session, claim, application);
    await recordRemoval(
      session,
      history,
      all.map((object) => ({ isNeededByClaim: false, ...object })),
    );

    await removeObjects(
      session,
      leftovers.removable.filter((object) => !isNamespace(object)),
    );
    const last = history.newest;
    await history.delete(
      session,
      leftovers.protected.length === 0 ? undefined : history.records.slice(0, -1).map(({ number }) => number),
    );
    if (last !== undefined && leftovers.protected.length > 0) {
      await history.store(session, { ...last, kept: keptNames(leftovers.protected) });
      if (!options.withData)
        session.print(
          `To remove the rest, and erase its data: ${session.command('deploy', '-n', application.namespace, '--app', application.name, '--remove', '--with-data')}`,
        );
    }
    return { session, objects: leftovers.removable.filter(isNamespace) };
  });

  // Only now, because deleting the namespace takes the lock with it.
  if (namespaces !== undefined) await removeObjects(namespaces.session, namespaces.objects);
  return true;
}

const erasesData = (object: Live): boolean => holdsData(object) && !isUnwrittenFile(object);
const isNamespace = (object: Live): boolean => kindOf(object) === 'Namespace';

async function planRemoval(session: Session, history: History, withData: boolean): Promise<Leftovers> {
  const { objects, kept } = await readMembers(session, history);
  const copies = await readUnfinishedCopies(session, history.application);
  const links = await readLinks(session, history.application);
  const all = withoutRepeats([...objects, ...kept, ...copies, ...links]);
  const sorted = await sortLeftovers(
    session,
    all.filter((object) => !isUnwrittenFile(object)),
    [],
    withData,
  );

  const shared: Protected[] = [];
  for (const object of sorted.removable) {
    const reason = await occupiedReason(session, history.application, object, sorted.removable);
    if (reason !== undefined) shared.push({ ...object, reason, isNeededByClaim: false });
  }
  return {
    removable: [...sorted.removable.filter((object) => findSame(shared, object) === undefined), ...all.filter(isUnwrittenFile)],
    protected: [...sorted.protected, ...shared],
  };
}

/** The application's side of its links to other Compose projects. No record names them. */
async function readLinks({ client, signal }: Session, { namespace, name }: Application): Promise<readonly Live[]> {
  const type = resourceTypes.networkPolicies;
  const list = await client.resource(type).list({ namespace, labelSelector: linkNames.label, signal }).catch(ignoreForbidden);
  const own = (list?.items ?? []).filter((live) => networkLinkOf(live)?.application === name);
  return own.map((live) => ({ type, name: live.metadata.name, namespace, live }));
}

/** Stored before the first deletion, so that a repetition finds everything that an interrupted removal has left. */
async function recordRemoval(
  session: Session,
  history: History,
  objects: readonly (Live & { readonly isNeededByClaim: boolean })[],
): Promise<void> {
  const reason = await history.store(session, {
    number: history.nextNumber,
    result: 'removed',
    origin: 'removal',
    time: new Date(session.client.clock.wallMs()).toISOString(),
    user: await userName(session),
    images: [],
    imageSources: {},
    objects: [],
    kept: keptNames(objects),
    created: [],
    answered: [],
  });
  if (reason !== undefined) throw new ConfigError(`nothing was removed, because the removal cannot be recorded: ${reason}`);
}
