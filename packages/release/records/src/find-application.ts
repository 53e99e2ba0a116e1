import { releaseRecordLabel, resourceTypes } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import { type Application, applicationOf } from './application.ts';
import { listApplications } from './history.ts';
import { ignoreForbidden, type Session } from './session.ts';

type Reader = Pick<Session, 'client' | 'signal'>;

/**
 * The application that a command without files means.
 * @param name the value of `--app`, which a namespace with one application does not need
 * @throws ConfigError
 */
export async function findApplication(
  options: Reader & { readonly namespace: string | undefined },
  name: string | undefined,
): Promise<Application> {
  const namespace = options.namespace ?? options.client.defaultNamespace;
  const applications = await listApplications(options, namespace);
  if (applications === undefined) {
    const advice =
      (await whereApplicationsAre(options, namespace, name)) || '; ask an administrator, or deploy the earlier files';
    throw new ConfigError(`you may not read the records of releases, which are Secrets in namespace ${namespace}${advice}`);
  }

  const [first, second] = applications.filter((application) => application.name === (name ?? application.name));
  if (first !== undefined && second === undefined) return first;

  const names = applications.map((application) => application.name).join(', ');
  if (applications.length === 0) throw new ConfigError(await noRecordText(options, namespace));
  const choice = `; pass --app with one of these: ${names}`;
  if (name === undefined) throw new ConfigError(`namespace ${namespace} has several applications${choice}`);
  const where = await whereApplicationsAre(options, namespace, name);
  throw new ConfigError(`namespace ${namespace} has no application ${name}${where || choice}`);
}

export async function noRecordText(reader: Reader, namespace: string): Promise<string> {
  const where = await whereApplicationsAre(reader, namespace);
  return `no release is recorded in namespace ${namespace}${where || '; name another namespace with -n'}`;
}

/**
 * The end of a message that names the namespaces with applications, because a Compose project gets one of its own.
 * @param name only those with this application count
 * @returns '' if this namespace is among them, or if none is found
 */
export async function whereApplicationsAre({ client, signal }: Reader, namespace: string, name?: string): Promise<string> {
  const options = { metadataOnly: true, signal };
  const [heads, deployments] = await Promise.all([
    client
      .resource(resourceTypes.secrets)
      .list({ ...options, labelSelector: releaseRecordLabel })
      .catch(ignoreForbidden),
    // For a user who may not list Secrets.
    client.resource(resourceTypes.deployments).list(options).catch(ignoreForbidden),
  ]);
  const applications = [
    ...(heads?.items ?? []).map(({ metadata }) => ({
      namespace: metadata.namespace,
      name: metadata.labels?.[releaseRecordLabel],
    })),
    ...(deployments?.items ?? []).flatMap((deployment) => applicationOf(deployment) ?? []),
  ];

  const namespaces = new Set(applications.filter((one) => one.name === (name ?? one.name)).map((one) => one.namespace));
  if (namespaces.size === 0 || namespaces.has(namespace)) return '';
  return `; name another namespace with -n: ${[...namespaces].sort().join(', ')}`;
}
