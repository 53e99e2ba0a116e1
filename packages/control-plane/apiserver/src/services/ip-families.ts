import { type Draft, equalJson, type FieldError, invalid, type ServiceSpec } from '@flotilla/api';
import { ipFamilies as allFamilies, familyOf, type IpFamily, parseIp } from '@flotilla/base';

type Spec = Draft<ServiceSpec>;

/** The fields that have one entry per family, and what errors call an entry and several. */
const perFamily = [
  ['clusterIPs', 'cluster IP', 'cluster IPs'],
  ['ipFamilies', 'IP family', 'IP families'],
] as const;

/**
 * Completes a Service's `ipFamilyPolicy` and `ipFamilies`. Malformed values are left to validation.
 * @param configured the families of the cluster, the primary one first
 */
export function assignFamilies(spec: Spec, old: ServiceSpec | undefined, configured: readonly IpFamily[]): FieldError[] {
  const isKept = (field: keyof ServiceSpec) => equalJson(spec[field], old?.[field]);
  // An unrelated update never changes the addresses of a Service, although the cluster may have gained a family.
  const isUnrelated = (['type', 'ipFamilyPolicy', 'ipFamilies', 'clusterIPs'] as const).every(isKept);
  if (spec.ipFamilyPolicy === 'PreferDualStack' && isUnrelated) return [];
  // A headless Service without a selector has manually managed endpoints, of any family.
  const isManual = spec.clusterIP === 'None' && Object.keys(spec.selector ?? {}).length === 0;
  spec.ipFamilyPolicy ??= isManual ? 'RequireDualStack' : 'SingleStack';
  const isSingle = spec.ipFamilyPolicy === 'SingleStack';
  for (const [field] of perFamily)
    if (isSingle && isKept(field) && spec[field] !== undefined) Object.assign(spec, { [field]: spec[field].slice(0, 1) });

  const errors = isManual ? [] : [...policyErrors(spec, old), ...unavailableErrors(spec, configured)];
  if (errors.length > 0) return errors;
  const { ipFamilies = [], clusterIPs = [] } = spec;
  const implied = clusterIPs.slice(ipFamilies.length).flatMap((text) => parseIp(text) ?? []);
  const others = new Set([...implied.map(familyOf), ...configured, ...(isManual ? allFamilies : [])]);
  const missing = Math.max(0, (isSingle ? 1 : 2) - ipFamilies.length);
  spec.ipFamilies = [...ipFamilies, ...[...others].filter((family) => !ipFamilies.includes(family)).slice(0, missing)];
  return [];
}

/** Only `ipFamilyPolicy` switches a Service between one family and two. */
function policyErrors(spec: Spec, old: ServiceSpec | undefined): FieldError[] {
  const policy = spec.ipFamilyPolicy;
  return perFamily.flatMap(([field, one, several]) => {
    const count = spec[field]?.length;
    const error = (message: string) => invalid('spec.ipFamilyPolicy', policy, message);
    if (policy === 'SingleStack')
      return count === 2 ? error(`must be 'RequireDualStack' or 'PreferDualStack' when multiple ${several} are specified`) : [];
    return count === 1 && old?.[field]?.length === 2 ? error(`must be 'SingleStack' to release the secondary ${one}`) : [];
  });
}

function unavailableErrors({ clusterIPs = [], ipFamilies = [], ipFamilyPolicy }: Spec, configured: readonly IpFamily[]) {
  return allFamilies
    .filter((family) => !configured.includes(family))
    .flatMap((family) => {
      const named = ipFamilies.indexOf(family);
      const implied = clusterIPs.findIndex((text, index) => index >= ipFamilies.length && familyOf(text) === family);
      return [
        named >= 0 && invalid(`spec.ipFamilies[${named}]`, family, 'not configured on this cluster'),
        implied >= 0 && invalid(`spec.clusterIPs[${implied}]`, clusterIPs, `${family} is not configured on this cluster`),
        ipFamilyPolicy === 'RequireDualStack' &&
          invalid('spec.ipFamilyPolicy', ipFamilyPolicy, 'this cluster is not configured for dual-stack services'),
      ].filter((error) => error !== false);
    });
}
