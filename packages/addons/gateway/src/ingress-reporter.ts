import { isIP } from 'node:net';
import { equalJson, hasReason, type Ingress, type IngressBackend, ingressClassOf, type Persisted } from '@flotilla/api';
import { type Logger, SetMap } from '@flotilla/base';
import { joinKey, keyOf, type ResourceClient } from '@flotilla/client';
import type { EventRecorder } from '@flotilla/controller-kit';
import { type Access, secretsOf } from './access/access.js';
import type { Configuration, KnownIngress } from './configuration.js';
import type { CompiledIngress } from './ingress/ingress-rules.js';
import { eventMessageMax } from './limits.js';
import type { Backends } from './routing/backends.js';
import type { Certificates } from './tls/certificates.js';

export interface IngressReporterDeps {
  readonly ingresses: Pick<ResourceClient<Ingress>, 'updateStatus'>;
  readonly recorder: Pick<EventRecorder, 'warning' | 'normal'>;
  readonly backends: Pick<Backends, 'find' | 'serviceNamed' | 'aliasOf'>;
  readonly certificates: Pick<Certificates, 'problemOf'>;
  /** Describes the Secrets and Services that access restrictions need and cannot use. */
  accessProblemsOf(access: Access): readonly string[];
  conflictsOf(ingress: Persisted<Ingress>): readonly string[];
  /** The published addresses, which all Ingresses share. */
  addresses(): readonly string[];
  readonly log: Logger;
}

/** What was last reported for an Ingress. */
interface Reported {
  readonly uid: string;
  /** The current warnings by reason. They are emitted when one changes, and after `repeatWarnings`. */
  readonly warnings: Readonly<Record<string, string>>;
  /** The objects that the warnings depend on, such as `Service shop/web`. */
  readonly references: readonly string[];
}

/** Writes each Ingress's load balancer status, and reports its problems as events. Only Ingresses that a change affects are checked. */
export class IngressReporter {
  readonly #deps: IngressReporterDeps;
  readonly #reported = new Map<string, Reported>();
  readonly #keysByReference = new SetMap<string, string>();
  #stale = new Set<string>();
  #addresses = '';
  readonly #toRepeat = new Set<string>();
  /** The last warning of each Gateway and route, by UID. */
  #planWarnings = new Map<string, string>();

  constructor(deps: IngressReporterDeps) {
    this.#deps = deps;
  }

  ingressChanged(key: string): void {
    this.#stale.add(key);
  }

  referenceChanged(kind: 'Service' | 'Secret', key: string): void {
    for (const ingress of this.#keysByReference.get(`${kind} ${key}`)) this.#stale.add(ingress);
  }

  /** Makes the next report emit the current warnings again. */
  repeatWarnings(): void {
    this.#planWarnings.clear();
    for (const key of this.#reported.keys()) {
      this.#stale.add(key);
      this.#toRepeat.add(key);
    }
  }

  /** Updates the status of the affected Ingresses and emits Events for their problems. Never rejects. */
  async report(configuration: Pick<Configuration, 'ingress' | 'planConflicts'>): Promise<void> {
    const conflicts = [...configuration.planConflicts()];
    for (const [object, message] of conflicts)
      if (this.#planWarnings.get(object.metadata.uid) !== message) this.#deps.recorder.warning(object, 'Rejected', message);
    this.#planWarnings = new Map(conflicts.map(([{ metadata }, message]) => [metadata.uid, message]));
    const addresses = this.#deps.addresses().join();
    const keys = addresses === this.#addresses ? this.#stale : new Set([...this.#stale, ...this.#reported.keys()]);
    this.#addresses = addresses;
    this.#stale = new Set();
    for (const key of keys) {
      const known = configuration.ingress(key);
      this.#warn(key, known);
      if (known?.compiled !== undefined) await this.#writeAddresses(known.ingress);
    }
  }

  #warn(key: string, known: KnownIngress | undefined): void {
    const before = this.#reported.get(key);
    for (const reference of before?.references ?? []) this.#keysByReference.delete(reference, key);
    this.#reported.delete(key);
    const isRepeat = this.#toRepeat.delete(key);
    if (known === undefined) return;
    const { ingress, compiled } = known;
    const { uid } = ingress.metadata;
    const warnings = this.#warningsOf(known);
    const previous = before?.uid === uid ? before.warnings : {};
    if (isRepeat || !equalJson(warnings, previous))
      for (const [reason, message] of Object.entries(warnings))
        if (message !== '') this.#deps.recorder.warning(ingress, reason, message.slice(0, eventMessageMax));
    if (compiled !== undefined && isImpaired(previous) && !isImpaired(warnings))
      this.#deps.recorder.normal(ingress, 'Accepted', 'the earlier problems are resolved');
    const references = compiled === undefined ? [] : referencesOf(compiled, this.#deps.backends);
    for (const reference of references) this.#keysByReference.add(reference, key);
    this.#reported.set(key, { uid, warnings, references });
  }

  #warningsOf({ ingress, hasClass, compiled }: KnownIngress): Reported['warnings'] {
    if (!hasClass) {
      const cause =
        ingressClassOf(ingress) === '' ? 'it has no class' : `IngressClass "${ingressClassOf(ingress)}" does not exist`;
      const advice = 'set spec.ingressClassName to a class from "kubectl get ingressclasses"';
      return { UnknownIngressClass: `the gateway does not serve this Ingress because ${cause}; ${advice}` };
    }
    if (compiled === undefined) return {};
    const { unenforceable, ignored } = compiled.annotations;
    const list = (intro: string, items: readonly string[]) => (items.length === 0 ? '' : `${intro}: ${items.join('; ')}`);
    return {
      Rejected: this.#problemsOf(compiled).join('; '),
      RouteClosed: list('all requests get 503 until these access restrictions are fixed or removed', unenforceable),
      AnnotationIgnored: list('ignoring annotations', ignored),
    };
  }

  #problemsOf({ ingress, annotations, problems }: CompiledIngress): readonly string[] {
    const { backends, certificates, accessProblemsOf, conflictsOf } = this.#deps;
    const { namespace = '' } = ingress.metadata;
    const ofBackends = backendsOf(ingress)
      .map((backend) => backends.find(namespace, backend))
      .flatMap((found) => (typeof found === 'string' ? found : (found.problem ?? [])));
    const ofSecrets = tlsSecretsOf(ingress).flatMap((key) => certificates.problemOf(key) ?? []);
    return [
      ...new Set([...problems, ...ofBackends, ...ofSecrets, ...accessProblemsOf(annotations.access), ...conflictsOf(ingress)]),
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
      if (hasReason(error, 'Conflict', 'NotFound')) return;
      log.warn({ err: error, ingress: ingress.metadata.name }, 'failed to update Ingress status');
      this.#stale.add(keyOf(ingress));
    }
  }
}

function isImpaired(warnings: Reported['warnings']): boolean {
  return ['Rejected', 'RouteClosed'].some((reason) => warnings[reason]);
}

function backendsOf({ spec }: Ingress): readonly IngressBackend[] {
  const ofPaths = (spec.rules ?? []).flatMap(({ http }) => http?.paths.map(({ backend }) => backend) ?? []);
  return [spec.defaultBackend, ...ofPaths].filter((backend) => backend !== undefined);
}

function tlsSecretsOf({ metadata, spec }: Ingress): readonly string[] {
  return (spec.tls ?? []).flatMap(({ secretName }) => (secretName === undefined ? [] : joinKey(metadata.namespace, secretName)));
}

function referencesOf({ ingress, annotations }: CompiledIngress, backends: IngressReporterDeps['backends']): readonly string[] {
  const named = backendsOf(ingress).flatMap(({ service }) => (service ? joinKey(ingress.metadata.namespace, service.name) : []));
  const ofAuth = backends.serviceNamed(annotations.access.externalAuth?.origin?.hostname ?? '');
  const services = [...named, ...named.map((key) => backends.aliasOf(key)), ofAuth].filter(Boolean);
  const secrets = tlsSecretsOf(ingress).concat(secretsOf(annotations.access));
  return [...services.map((key) => `Service ${key}`), ...secrets.map((key) => `Secret ${key}`)];
}
