import { isRecord } from '@flotilla/api';

const isString = (value: unknown) => typeof (value ?? '') === 'string';

const checks: Readonly<Record<string, (value: unknown) => boolean>> = {
  warnings: (value) => Array.isArray(value) && value.every(isString),
  auditAnnotations: (value) => isRecord(value) && Object.values(value).every(isString),
  status: (value) =>
    isRecord(value) &&
    Number.isInteger(value['code'] ?? 0) &&
    ['status', 'reason', 'message'].every((name) => isString(value[name])),
  patch: (value) => typeof value !== 'string' || isPaddedBase64(value.replace(/[\r\n]/g, '')),
};

function isPaddedBase64(text: string): boolean {
  return text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text);
}

/** Names a field of an AdmissionReview's response that Kubernetes cannot decode, although `readAdmissionResponse` can. */
export function malformedField(review: unknown): string | undefined {
  const response = isRecord(review) && isRecord(review['response']) ? review['response'] : {};
  return Object.entries(checks).find(([name, isValid]) => (response[name] ?? null) !== null && !isValid(response[name]))?.[0];
}
