import { equalJson, linkNames, type NetworkPolicy, networkLinkOf, resourceTypes } from '@flotilla/api';
import { done } from '@flotilla/controller-kit';
import type { Controller } from '../../controller.ts';
import { unlessNotFound } from '../../shared/not-found.ts';
import { type LinkPlan, planLinks } from './plan.ts';

const name = 'network-link-controller';
const byNamespace = `${name}/namespace`;
/** Finds the links that lead from or to a namespace. */
const byEnd = `${name}/end`;

/**
 * Opens the services of two linked Compose projects to each other, and tells each the other's names. Neither project's user may
 * read or write the other's namespace, so their releases cannot do that.
 */
export const networkLinkController: Controller = {
  name,
  start({ informers, newController }) {
    const policies = informers.informer(resourceTypes.networkPolicies);
    const { resource } = policies;
    policies.addIndex(byNamespace, ({ metadata }) => [metadata.namespace ?? '']);
    policies.addIndex(byEnd, (policy) => {
      const link = networkLinkOf(policy);
      return link === undefined ? [] : [policy.metadata.namespace ?? '', link.peerNamespace];
    });

    const syncEgress = async ({ stored, egress: spec }: LinkPlan, signal: AbortSignal) => {
      const { namespace, name: owner, uid } = stored.metadata;
      const ownName = `${owner}.egress`;
      const existing = policies.get(`${namespace}/${ownName}`);
      if (equalJson(existing?.spec, spec)) return;

      if (spec === undefined) await unlessNotFound(resource.delete(ownName, { namespace, signal }));
      else if (existing !== undefined) await resource.update({ ...existing, spec }, { signal });
      else {
        const type = { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy' } as const;
        const ownerReferences = [{ ...type, name: owner, uid }];
        const metadata = { namespace: namespace ?? '', name: ownName, labels: { [linkNames.label]: 'true' }, ownerReferences };
        await resource.create({ ...type, metadata, spec }, { signal });
      }
    };

    const reconcile = async (namespace: string, signal: AbortSignal) => {
      const writes = planLinks(namespace, (one) => policies.byIndex(byNamespace, one)).map(async (plan) => {
        if (!equalJson(plan.stored, plan.wanted)) await unlessNotFound(resource.update(plan.wanted, { signal }));
        await syncEgress(plan, signal);
      });
      // A link that cannot be written must not keep another one open.
      await Promise.allSettled(writes);
      await Promise.all(writes);
      return done;
    };

    const affectedBy = ({ metadata }: NetworkPolicy) =>
      policies.byIndex(byEnd, metadata.namespace ?? '').map((link) => link.metadata.namespace ?? '');
    return newController(name).watches(policies, affectedBy).complete(reconcile);
  },
};
