import { type Event, resourceTypes } from '@flotilla/api';
import { gatewaySettings } from '@flotilla/api/internal/gateway-settings.js';
import { eventsOf, eventTime, type View } from '../view.js';

const { namespace, name, rejectedReason } = gatewaySettings;

/** Warns if the gateways have rejected the current version of their settings. */
export function gatewaySettingsWarnings(view: View): readonly Readonly<Record<'reason' | 'cause' | 'fix', string>>[] {
  const settings = view.get(resourceTypes.configMaps, namespace, name);
  if (!settings) return [];

  const { resourceVersion, managedFields = [] } = settings.metadata;
  const isCurrent = (event: Event) => {
    if (event.involvedObject.resourceVersion === resourceVersion) return true;
    // A repeated event keeps the version at which it first occurred, so only its time tells.
    const isRepeated = (event.count ?? 1) > 1;
    return isRepeated && managedFields.every(({ time = '' }) => Date.parse(time) <= Date.parse(eventTime(event)));
  };
  const rejection = eventsOf(view, settings).find((event) => event.reason === rejectedReason && isCurrent(event));
  if (rejection === undefined) return [];

  return [
    {
      reason: 'GatewaySettingRejected',
      cause: `The gateways have rejected a setting: ${rejection.message}`,
      fix: `Correct it with "kubectl -n ${namespace} edit configmap ${name}".`,
    },
  ];
}
