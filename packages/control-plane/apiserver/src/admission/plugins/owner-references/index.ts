import { type Definition, equalJson, type OwnerReference, parseApiVersion } from '@flotilla/api';
import type { Attributes, Authorizer } from '../../../auth/authorizers/authorizer.js';
import type { AdmissionPlugin, AdmissionReads, AdmissionRequest } from '../../admission.js';
import { admissionDenied } from '../rejection.js';

/**
 * Changing `ownerReferences` can get an object garbage collected, so it requires `delete` on the
 * object. Setting `blockOwnerDeletion` requires `update` on the owner's `finalizers` subresource.
 */
export function ownerReferencesPermissionEnforcement(authorizer: Authorizer): AdmissionPlugin {
  return {
    name: 'OwnerReferencesPermissionEnforcement',
    handles: ({ operation, definition, subresource }) =>
      (operation === 'CREATE' || operation === 'UPDATE') && !(definition.storagePath === 'pods' && subresource === 'status'),

    async validate(request, reads) {
      const owners = ownersOf(request.object);
      const before = ownersOf(request.old);
      if (equalJson(owners, before)) return;
      if (request.operation === 'UPDATE') {
        const { definition, namespace, name, subresource } = request;
        const reason = await denial(authorizer, request, { definition, namespace, name, subresource, verb: 'delete' });
        if (reason !== undefined) {
          throw admissionDenied(request, `cannot set an ownerRef on a resource you can't delete: ${reason}, <nil>`);
        }
      }
      const blocking = newBlocking(owners, before);
      // Skip the per-owner checks for a user who may update all finalizers. That user may also refer to an
      // owner whose kind is aggregated, or not served yet.
      if (blocking.length === 0 || (await denial(authorizer, request, anyFinalizers)) === undefined) return;
      for (const owner of blocking) await checkBlocking(authorizer, request, reads, owner);
    },
  };
}

function ownersOf(object: AdmissionRequest['object'] | AdmissionRequest['old']): readonly OwnerReference[] {
  // The cast is safe, because the object has passed validation.
  return (object?.metadata?.ownerReferences ?? []) as readonly OwnerReference[];
}

/** Returns the references that newly set `blockOwnerDeletion`. */
function newBlocking(owners: readonly OwnerReference[], before: readonly OwnerReference[]): readonly OwnerReference[] {
  const blocked = new Set(before.filter(isBlocking).map(({ uid }) => uid));
  return owners.filter((owner) => isBlocking(owner) && !blocked.has(owner.uid));
}

function isBlocking({ blockOwnerDeletion }: OwnerReference): boolean {
  return blockOwnerDeletion === true;
}

async function checkBlocking(
  authorizer: Authorizer,
  request: AdmissionRequest,
  { catalogue }: AdmissionReads,
  { apiVersion, kind, name }: OwnerReference,
): Promise<void> {
  const definition = catalogue.ofKind({ ...parseApiVersion(apiVersion), kind });
  if (definition === undefined) {
    const where = `for APIVersion ${apiVersion} Kind ${kind}: no matches for kind ${JSON.stringify(kind)} in version ${JSON.stringify(apiVersion)}`;
    throw admissionDenied(request, `cannot set blockOwnerDeletion in this case because cannot find RESTMapping ${where}`);
  }
  const namespace = definition.namespaced ? request.namespace : '';
  const target = { definition, namespace, name, subresource: 'finalizers', verb: 'update' };
  const reason = await denial(authorizer, request, target);
  if (reason === undefined) return;
  const what = "cannot set blockOwnerDeletion if an ownerReference refers to a resource you can't set finalizers on";
  throw admissionDenied(request, `${what}: ${reason}, <nil>`);
}

interface Target extends Pick<Attributes, 'namespace' | 'name' | 'subresource' | 'verb'> {
  readonly definition: Pick<Definition, 'group' | 'version' | 'plural'>;
}

const anyFinalizers: Target = {
  definition: { group: '*', version: '*', plural: '*' },
  namespace: '',
  name: '*',
  subresource: 'finalizers',
  verb: 'update',
};

/** @returns the reason for the denial, or undefined if the user is authorized */
async function denial(
  authorizer: Authorizer,
  { user }: AdmissionRequest,
  { definition, ...target }: Target,
): Promise<string | undefined> {
  const { group: apiGroup, version: apiVersion, plural: resource } = definition;
  const attributes = { ...target, user, apiGroup, apiVersion, resource, isResourceRequest: true, path: '', fieldSelector: '' };
  const { verdict, reason } = await authorizer.authorize(attributes);
  return verdict === 'allow' ? undefined : reason;
}
