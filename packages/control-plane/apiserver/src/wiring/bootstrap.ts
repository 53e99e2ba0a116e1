import { keepPolicyStatuses } from '../admission/policies/policy-status.js';
import { keepAuthenticationInfo } from '../bootstrap/authentication-info.js';
import { ensureDefaults } from '../bootstrap/ensure.js';
import { writeAtStartup } from '../bootstrap/write-at-startup.js';
import { ensureFlowConfig } from '../flow-control/ensure-flow-config.js';
import { followFlowConfig } from '../flow-control/follow-config.js';
import { migrate } from '../migrations/migrate.js';
import { refuseForeignData } from '../storage/foreign-data.js';
import { waitForStore } from '../store-connection.js';
import type { Api } from './api.js';
import type { Inputs } from './inputs.js';

/**
 * Does what must precede readiness: reaches the store, migrates its data, creates the default objects and fills the caches.
 * @throws ConfigError; the signal's reason
 */
export async function bootstrap(inputs: Inputs, api: Api): Promise<void> {
  const { flags, context, connection, store, authentication, tls, admissionConfig } = inputs;
  const { registry, catalogue, authorization, customResources, aggregation, flowControl, background } = api;
  const { random, signal } = context;
  await waitForStore(store, flags.etcdServers, context);
  await refuseForeignData(connection.store, flags.etcdPrefix);
  inputs.late.migration = await migrate(store, flags.etcdPrefix, { ...context, podSecurity: admissionConfig.PodSecurity });

  await writeAtStartup(
    'the default namespaces, priority classes and roles',
    () => ensureDefaults(registry, signal, random.next()),
    context,
  );
  await keepAuthenticationInfo({ ...background, authentication, tls, signal });
  await writeAtStartup('the default FlowSchemas and priority levels', () => ensureFlowConfig(registry, signal), context);

  await Promise.all([
    authorization.load(background),
    customResources.load(),
    ...(flowControl === undefined ? [] : [followFlowConfig(flowControl, background)]),
  ]);
  await aggregation.load();
  // Start this after CRDs are loaded, because admission policies are type-checked against their schemas.
  await keepPolicyStatuses({ ...background, catalogue });
  authorization.complete();
}
