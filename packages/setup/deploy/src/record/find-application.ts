import { ConfigError } from '@flotilla/base';
import type { Session } from '../session.js';
import type { Application } from './application.js';
import { listApplications } from './history.js';

/**
 * The application that a command without files means.
 * @param name the value of `--app`, which a namespace with one application does not need
 * @throws ConfigError
 */
export async function findApplication(
  options: Pick<Session, 'client' | 'signal'> & { readonly namespace: string | undefined },
  name: string | undefined,
): Promise<Application> {
  const namespace = options.namespace ?? options.client.defaultNamespace;
  const applications = await listApplications(options, namespace);
  if (applications === undefined)
    throw new ConfigError(
      `you may not read the records of releases, which are Secrets in namespace ${namespace}; ask an administrator, or deploy the earlier files`,
    );

  const [first, second] = applications.filter((application) => application.name === (name ?? application.name));
  if (first !== undefined && second === undefined) return first;

  const names = applications.map((application) => application.name).join(', ');
  if (applications.length === 0)
    throw new ConfigError(`no release is recorded in namespace ${namespace}; name another namespace with -n`);
  const problem = name === undefined ? 'has several applications' : `has no application ${name}`;
  throw new ConfigError(`namespace ${namespace} ${problem}; pass --app with one of these: ${names}`);
}
