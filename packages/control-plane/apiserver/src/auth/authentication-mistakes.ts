import { X509Certificate } from 'node:crypto';
import { certificateBlocks } from '../certificate-blocks.js';
import { readConfigText } from '../config-document.js';
import { type ReportMistake, reportDuplicates } from '../config-mistakes.js';
import type { OidcOptions } from './authenticators/oidc/index.js';
import type { AuthenticationFlags } from './flags.js';

export function checkIssuers(issuers: readonly OidcOptions[], accountIssuers: readonly string[], report: ReportMistake): void {
  reportDuplicates(
    report,
    'OIDC issuers',
    issuers.map(({ issuerUrl }) => issuerUrl),
  );
  reportDuplicates(
    report,
    'OIDC discovery URLs',
    issuers.flatMap(({ discoveryUrl }) => discoveryUrl ?? []),
  );
  for (const { issuerUrl, discoveryUrl, audiences, authority } of issuers) {
    const issuer = `the OIDC issuer ${issuerUrl}`;
    if (accountIssuers.includes(issuerUrl)) report(`${issuer} is also a --service-account-issuer; use different issuers`);
    if (![issuerUrl, discoveryUrl ?? issuerUrl].every(isPlainHttpsUrl))
      report(`${issuer} and its discoveryURL must be https URLs without credentials, a query or a fragment`);
    if (discoveryUrl?.replace(/\/$/, '') === issuerUrl.replace(/\/$/, ''))
      report(`${issuer} is its own discoveryURL; name the discovery document, or remove the field`);
    if (audiences.includes('')) report(`${issuer} has an empty audience`);
    reportDuplicates(report, `the audiences of ${issuer}`, audiences);
    if (authority !== undefined) fingerprintsOf(authority, `the CA of ${issuer}`, report);
  }
}

/** Unlike in Kubernetes, an issuer may repeat, as in the flags that earlier releases of `init` and `up` have saved. */
export function checkAccountIssuers(issuers: readonly string[], report: ReportMistake): void {
  for (const issuer of issuers)
    if (issuer.includes(':') && !URL.canParse(issuer))
      report(`--service-account-issuer: "${issuer}" has a colon, so it must be a URL`);
}

export function checkClientCas(flags: AuthenticationFlags, report: ReportMistake): void {
  const read = (path: string | undefined) => (path ? fingerprintsOf(readConfigText(path), path, report) : []);
  const ofClients = read(flags.clientCaFile);
  const isShared = read(flags.requestheaderClientCaFile).some((fingerprint) => ofClients.includes(fingerprint));
  if (!isShared || flags.requestheaderAllowedNames.length > 0) return;
  const problem = '--client-ca-file and --requestheader-client-ca-file share a CA, so any of its clients can act as any user';
  report(`${problem}; set --requestheader-allowed-names`);
}

function isPlainHttpsUrl(text: string): boolean {
  return URL.canParse(text) && /^https:\/\/[^/@?#]+(\/[^?#]*)?$/.test(text);
}

/** Identifies the certificates of a CA bundle, and reports one that is empty or malformed. */
function fingerprintsOf(pem: string, where: string, report: ReportMistake): readonly string[] {
  try {
    const found = certificateBlocks(pem).map((block) => new X509Certificate(block).fingerprint256);
    if (found.length > 0) return found;
  } catch {
    // Reported below.
  }
  report(`${where} is empty or malformed; it must contain PEM certificates`);
  return [];
}
