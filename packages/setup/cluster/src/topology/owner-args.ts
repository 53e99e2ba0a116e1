/** The API server's settings that keep tokens valid when the issuer or the audiences change. They extend the daemon's own flags. */
export const acceptedFlags = { issuers: 'accepted-issuers', audiences: 'accepted-audiences' } as const;

const issuerFlag = 'service-account-issuer';
const audiencesFlag = 'api-audiences';

const isFlag = (arg: string, name: string) => arg.startsWith(`--${name}=`);

/** The items of a list flag, which may be repeated. */
function itemsOf(args: readonly string[], name: string): readonly string[] {
  return args
    .filter((arg) => isFlag(arg, name))
    .flatMap((arg) => arg.slice(name.length + 3).split(','))
    .filter((item) => item !== '');
}

/** The issuers and audiences that an API server with these flags accepts. The first issuer signs. */
export function tokenRulesOf(args: readonly string[]): Readonly<Record<'issuers' | 'audiences', readonly string[]>> {
  const issuers = itemsOf(args, issuerFlag);
  const audiences = itemsOf(args, audiencesFlag);
  return { issuers, audiences: audiences.length > 0 ? audiences : issuers };
}

/** Adds the owner's flags to Flotilla's. A daemon takes the last value of a flag, and joins the values of a list. */
export function withOwnerArgs(own: readonly string[], owners: readonly string[]): readonly string[] {
  // The owner's `--controllers` come first, because the first pattern that names a controller decides whether it runs.
  const controllers = owners.filter((arg) => isFlag(arg, 'controllers'));
  const others = owners.filter((arg) => !controllers.includes(arg));
  const isRepeated = (arg: string) => isFlag(arg, 'cluster-cidr') && owners.includes(arg);
  const args = [...controllers, ...own.filter((arg) => !isRepeated(arg)), ...others];

  const tokenFlags = [issuerFlag, acceptedFlags.issuers, acceptedFlags.audiences];
  const isTokenFlag = (arg: string) => tokenFlags.some((name) => isFlag(arg, name));
  if (!owners.some(isTokenFlag) || itemsOf(own, issuerFlag).length === 0) return args;

  // The owner's issuer comes first, so it signs. Flotilla's and the accepted issuers follow, so their tokens stay valid.
  const issuers = new Set([...itemsOf([...owners, ...own], issuerFlag), ...itemsOf(owners, acceptedFlags.issuers)]);
  const merged = [...args.filter((arg) => !isTokenFlag(arg)), ...[...issuers].map((issuer) => `--${issuerFlag}=${issuer}`)];

  const { audiences } = tokenRulesOf(merged);
  const missingAudiences = itemsOf(owners, acceptedFlags.audiences).filter((audience) => !audiences.includes(audience));
  if (missingAudiences.length === 0) return merged;
  const audiencesArg = `--${audiencesFlag}=${[...audiences, ...missingAudiences].join(',')}`;
  return [...merged.filter((arg) => !isFlag(arg, audiencesFlag)), audiencesArg];
}
