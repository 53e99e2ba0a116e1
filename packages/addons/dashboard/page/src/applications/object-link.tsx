import type { ObjectRef } from '@flotilla/why';
import { resourceOfKind } from '../api/resources.ts';
import { Link, objectPath } from '../shell/routing.tsx';

export const keyOf = ({ kind, namespace, name }: ObjectRef): string => `${kind} ${namespace}/${name}`;

export function ObjectLink({ target, text = target.name }: { readonly target: ObjectRef; readonly text?: string }) {
  const { apiVersion, kind, namespace, name } = target;
  const resource = resourceOfKind(apiVersion, kind);
  return resource === undefined ? <span>{text}</span> : <Link to={objectPath(resource, namespace, name)}>{text}</Link>;
}
