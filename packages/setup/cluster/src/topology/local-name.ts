/** Whether a name is below `.local`, which no DNS server should serve (RFC 6762). Only for these do machines add a line to /etc/hosts unasked. */
export function isLocalName(name: string): boolean {
  return name.toLowerCase().endsWith('.local');
}
