/** Such as `2.5%`. A single error never reads as none. */
export function errorShareText({ requests, errors }: { readonly requests: number; readonly errors: number }): string {
  const percent = (100 * errors) / requests;
  return errors > 0 && percent < 0.1 ? '<0.1%' : `${Number(percent.toFixed(1))}%`;
}
