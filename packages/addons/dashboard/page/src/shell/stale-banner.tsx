import { ageText } from '../age.ts';
import { isRefused } from '../api/session.ts';
import { staleSources } from '../api/stale-data.ts';
import { useTick } from '../use-now.ts';

/** Shows the age of the oldest data that could not be refreshed. It floats, so that it moves nothing under the pointer. */
export function StaleBanner({ isConnected }: { readonly isConnected: boolean }) {
  useTick(1_000);
  const times = [...staleSources.value.values()];
  if (isRefused.value || (isConnected && times.length === 0)) return null;

  const age = ageText((Date.now() - Math.min(...times)) / 1_000);
  return (
    <p class="banner stale">
      <span role={isConnected ? undefined : 'alert'}>
        {isConnected ? 'The cluster responds slowly or with errors.' : 'Disconnected from the cluster.'}
      </span>
      {times.length > 0 && ` The data shown is up to ${age} old.`} Retrying…
    </p>
  );
}
