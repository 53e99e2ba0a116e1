/** The same name with or without `www.`. */
export function wwwAliasOf(host: string): string {
  return host.startsWith('www.') ? host.slice('www.'.length) : `www.${host}`;
}
