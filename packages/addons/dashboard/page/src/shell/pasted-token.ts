/** A token without what is often copied with it: quotes, `Bearer`, a kubeconfig's `token:`, and a terminal's line breaks. */
export function pastedToken(text: string): string {
  return text
    .replace(/["'“”]/g, '')
    .trim()
    .replace(/^(authorization:\s*)?(bearer\s|token:)/i, '')
    .replace(/\s/g, '');
}
