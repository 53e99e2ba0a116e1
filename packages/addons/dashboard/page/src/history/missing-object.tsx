import type { Resource } from '../api/resources.ts';
import { Link } from '../shell/routing.tsx';
import { deletionsIn, earlierContentPath, minutesMax, useChanges } from './changes.ts';

interface MissingObjectProps {
  readonly resource: Resource;
  readonly namespace: string | undefined;
  readonly name: string;
}

/** Says that an object does not exist, and links to its last content if the cluster still has that. */
export function MissingObject({ resource, namespace, name }: MissingObjectProps) {
  const { value: found } = useChanges({ minutes: minutesMax, namespace, resource, name });
  const deletion = deletionsIn(found)[0];
  const path = found && deletion && earlierContentPath(resource, deletion, found.since);
  return (
    <p>
      <span class="problem">{`${resource.kind} ${name} was not found.`}</span>{' '}
      {deletion?.atMs !== undefined && `It was deleted at about ${new Date(deletion.atMs).toLocaleTimeString()}. `}
      {path !== undefined && <Link to={path}>Earlier content</Link>}
    </p>
  );
}
