/**
 * Whether a name is below `.local`, which no DNS server should serve (RFC 6762). These are the only names that machines add to
 * /etc/hosts automatically.
 */
export function isLocalName(name: string): boolean {
  return name.toLowerCase().endsWith('.local');
}
