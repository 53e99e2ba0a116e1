/** What the gateway would make of a site's settings, for a client that wants to know before it writes them. */

import type { Ingress } from '@flotilla/api';
import { readAnnotations } from './ingress/annotations.ts';
import { compileSearch } from './routing/patterns.ts';

export { supportedHash } from './access/passwords.ts';
export { nginxAnnotationPrefix } from './ingress/annotation-reader.ts';
export { wwwAliasOf } from './ingress/www-alias.ts';

interface Verdict {
  /** Why the gateway would close the Ingress, or ignore an annotation. One that is about an annotation begins with its key. */
  readonly problems: readonly string[];
  /** What keeps strangers out, such as `a password`. */
  readonly protections: readonly string[];
}

export function checkAnnotations(annotations: Readonly<Record<string, string>>, namespace: string): Verdict {
  const ingress: Ingress = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { annotations, namespace },
    spec: {},
  };
  const { unenforceable, ignored, access } = readAnnotations(ingress, compileSearch);
  const protections = Object.entries({
    'a password': access.basicAuth !== undefined,
    'a login': access.externalAuth !== undefined,
    'an allowlist': access.allowed !== undefined,
    'a client certificate': access.clientAuth?.mode === 'on',
  });
  return {
    problems: [...unenforceable, ...ignored],
    protections: protections.flatMap(([name, applies]) => (applies ? name : [])),
  };
}
