import { isIP } from 'node:net';
import { hasReason, type Ingress, type IngressBackend, type Persisted } from '@flotilla/api';
import type { Logger } from '@flotilla/base';
import type { ResourceClient } from '@flotilla/client';
import type { EventRecorder } from '@flotilla/controller-kit';
import type { BasicAuth } from './access/passwords.js';
import { type Configuration, classOf } from './configuration.js';
import type { CompiledIngress } from './ingress/ingress-rules.js';
import { eventMessageMax } from './limits.js';
import type { Backends } from './routing/backends.js';
import type { Certificates } from './tls/certificates.js';

export interface IngressReporterDeps {
  readonly ingresses: ResourceClient<Ingress>;
  readonly recorder: EventRecorder;
  readonly backends: Pick<Backends, 'find'>;
  readonly certificates: Pick<Certificates, 'problemOf'>;
  authProblemOf(auth: BasicAuth): string | undefined;
  /** Describes the rules of the Ingress with this UID that are shadowed by an older Ingress or route. */
  conflictsOf(uid: string): readonly string[];
  /** The published addresses, which all Ingresses share. */
  addresses(): readonly string[];
  readonly log: Logger;
}

/** Writes each Ingress's load balancer status, and reports its problems as events. */
export class IngressReporter {
  readonly #deps: IngressReporterDeps;
  /** The current warnings of each Ingress by UID, then by reason. Each is emitted once. */
  readonly #warned = new Map<string, Readonly<Record<string, string>>>();

  constructor(deps: IngressReporterDeps) {
    this.#deps = deps;
  }

  /** Updates the status of the Ingresses and emits Events for their problems. Never rejects. */
  async report({ ingresses, unclaimed }: Pick<Configuration, 'ingresses' | 'unclaimed'>): Promise<void> {
    const uids = new Set([...ingresses.map(({ ingress }) => ingress), ...unclaimed].map(({ metadata }) => metadata.uid));
    for (const uid of this.#warned.keys()) if (!uids.has(uid)) this.#warned.delete(uid);
    for (const ingress of unclaimed) {
      const cause = classOf(ingress) === '' ? 'it has no class' : `IngressClass "${classOf(ingress)}" does not exist`;
      const advice = 'set spec.ingressClassName to a class from "kubectl get ingressclasses"';
      this.#warn(ingress, { UnknownIngressClass: `the gateway does not serve this Ingress because ${cause}; ${advice}` });
    }
    for (const compiled of ingresses) {
      const { unenforceable, ignored } = compiled.annotations;
      const list = (intro: string, items: readonly string[]) => (items.length === 0 ? '' : `${intro}: ${items.join('; ')}`);
      this.#warn(compiled.ingress, {
        Rejected: this.#problemsOf(compiled).join('; '),
        RouteClosed: list('all requests get 503 until these access restrictions are fixed or removed', unenforceable),
        AnnotationIgnored: list('ignoring annotations', ignored),
      });
      await this.#writeAddresses(compiled.ingress);
    }
  }

  #warn(ingress: Persisted<Ingress>, messages: Readonly<Record<string, string>>): void {
    const previous = this.#warned.get(ingress.metadata.uid);
    for (const [reason, message] of Object.entries(messages)) {
      if (message !== '' && message !== previous?.[reason])
        this.#deps.recorder.warning(ingress, reason, message.slice(0, eventMessageMax));
    }
    this.#warned.set(ingress.metadata.uid, messages);
  }

  #problemsOf({ ingress, annotations, problems }: CompiledIngress): readonly string[] {
    const { backends, certificates, authProblemOf, conflictsOf } = this.#deps;
    const { metadata, spec } = ingress;
    const { namespace = '', uid } = metadata;
    const all: readonly (IngressBackend | undefined)[] = [
      spec.defaultBackend,
      ...(spec.rules ?? []).flatMap(({ http }) => http?.paths.map(({ backend }) => backend) ?? []),
    ];
    const ofBackends = all
      .map((backend) => backend && backends.find(namespace, backend))
      .flatMap((found) => (typeof found === 'string' ? found : (found?.problem ?? [])));
    const ofSecrets = (spec.tls ?? []).flatMap(({ secretName }) =>
      secretName === undefined ? [] : (certificates.problemOf(`${namespace}/${secretName}`) ?? []),
    );
    const ofAuth = annotations.access.basicAuth && authProblemOf(annotations.access.basicAuth);
    return [
      ...new Set([...problems, ...ofBackends, ...ofSecrets, ...(ofAuth === undefined ? [] : [ofAuth]), ...conflictsOf(uid)]),
    ];
  }

  async #writeAddresses(ingress: Persisted<Ingress>): Promise<void> {
    const { ingresses, log } = this.#deps;
    const addresses = this.#deps.addresses();
    const known = ingress.status?.loadBalancer?.ingress?.map(({ ip, hostname }) => ip ?? hostname) ?? [];
    if (known.join() === addresses.join()) return;
    const status = {
      loadBalancer: { ingress: addresses.map((address) => (isIP(address) === 0 ? { hostname: address } : { ip: address })) },
    };
    try {
      await ingresses.updateStatus({ ...ingress, status });
    } catch (error) {
      // Ignore the error if the Ingress was updated or deleted, because that watch event triggers another status update.
      if (!hasReason(error, 'Conflict', 'NotFound'))
        log.warn({ err: error, ingress: ingress.metadata.name }, 'failed to update Ingress status');
    }
  }
}
