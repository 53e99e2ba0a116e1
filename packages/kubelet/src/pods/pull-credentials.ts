import type { Pod } from '@flotilla/api';
import { credentialsFor } from '@flotilla/images';
import type { RegistryCredentials } from '@flotilla/runtimes';
import type { ConfigSource } from '../pod-model/environment.js';
import type { EventSink } from '../pod-model/event-sink.js';

/**
 * Returns the credentials for an image from the pod's `imagePullSecrets`. A missing Secret is
 * skipped with a Warning event, as in Kubernetes.
 */
export async function pullCredentials(
  pod: Pod,
  image: string,
  config: ConfigSource,
  events: EventSink,
): Promise<readonly RegistryCredentials[]> {
  const names = (pod.spec.imagePullSecrets ?? []).flatMap(({ name }) => (name === undefined || name === '' ? [] : [name]));
  const secrets = await Promise.all(names.map((name) => config.secret(pod.metadata.namespace ?? '', name)));
  const missing = names.filter((_, i) => secrets[i] === undefined).join(', ');
  const advice = `Unable to retrieve some image pull secrets (${missing}); attempting to pull the image may not succeed.`;
  if (missing !== '') events.record(pod, 'Warning', 'FailedToRetrieveImagePullSecret', advice);
  const texts = secrets.flatMap((secret) => {
    const data = secret?.['.dockerconfigjson'] ?? secret?.['.dockercfg'];
    return data === undefined ? [] : [Buffer.from(data, 'base64').toString('utf8')];
  });
  return credentialsFor(image, texts);
}
