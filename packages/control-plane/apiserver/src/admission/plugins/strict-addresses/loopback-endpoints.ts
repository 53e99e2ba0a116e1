import { invalid, kinds, statusErrors } from '@flotilla/api';
import { addressText, parseAddress } from '@flotilla/base';
import { loopbackEndpoints } from '../../../legacy-behaviors.js';
import type { AdmissionPlugin } from '../../admission.js';
import { allowsLegacy } from '../../allows-legacy.js';
import { addressFields, visitStringsAtPath } from './address-fields.js';

const storagePaths = [kinds.endpoints.storagePath, kinds.endpointSlices.storagePath];

/**
 * Rejects loopback addresses in Endpoints and EndpointSlices, through which a proxy or ingress
 * controller would expose the local services of its host. Stored addresses stay valid.
 *
 * Kubernetes does this in validation. Here it is a plugin, because the hosts and pods of a
 * single-machine cluster may have only loopback addresses.
 * @param advertiseAddress the API server's advertised address
 * @returns no plugin if that address is unset or loopback
 */
export function loopbackEndpointPlugins(advertiseAddress = ''): readonly AdmissionPlugin[] {
  const isUnset = (parseAddress(advertiseAddress)?.value ?? 0n) === 0n;
  return isUnset || isLoopback(advertiseAddress) ? [] : [plugin];
}

const plugin: AdmissionPlugin = {
  name: 'LoopbackEndpoints',
  handles: ({ operation, definition }) =>
    (operation === 'CREATE' || operation === 'UPDATE') && storagePaths.includes(definition.storagePath),

  async validate(request, reads) {
    const { definition, object, old } = request;
    const found = loopbackFields(definition.storagePath, object);
    if (found.size === 0) return;
    const stored = loopbackFields(definition.storagePath, old);
    const added = [...found].find(([address]) => !stored.has(address));
    if (added === undefined || (await allowsLegacy(request, reads, loopbackEndpoints))) return;
    const [address, field] = added;
    const error = invalid(field, address, 'may not be in the loopback range (127.0.0.0/8, ::1/128)');
    throw statusErrors.invalid(definition, object?.metadata?.name ?? '', [error]);
  },
};

/** Maps each loopback address in the object to its field path. */
function loopbackFields(storagePath: string, object: unknown): ReadonlyMap<string, string> {
  const fields = new Map<string, string>();
  for (const { path } of addressFields.get(storagePath) ?? []) {
    visitStringsAtPath(object, path, (text, field) => {
      if (isLoopback(text)) fields.set(text, field());
    });
  }
  return fields;
}

function isLoopback(text: string): boolean {
  const address = parseAddress(text);
  return address !== undefined && /^(127\.|::1$)/.test(addressText(address));
}
