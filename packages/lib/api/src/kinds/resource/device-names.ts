import { type FieldError, invalid, required, tooLong } from '../../errors/field-error.js';
import { problemsOf } from '../../validation/check.js';
import { validateDriverName } from '../../validation/driver-name.js';
import { cIdentifierProblems, dns1123LabelProblems, dns1123SubdomainProblems } from '../../validation/names.js';
import { identifierBytesMax, poolNameBytesMax } from './limits.js';

/** Validates the name of a device or a request, which must be a DNS label. */
export function validateLabelName(name = '', field: string): FieldError[] {
  return problemsOf(field, name, dns1123LabelProblems(name));
}

/** A pool name is one or more DNS subdomains separated by slashes. */
export function validatePoolName(name = '', field: string): FieldError[] {
  if (name === '') return [required(field)];
  return [
    ...(name.length > poolNameBytesMax ? [tooLong(field, poolNameBytesMax)] : []),
    ...name.split('/').flatMap((part) => problemsOf(field, part, dns1123SubdomainProblems(part))),
  ];
}

/**
 * Validates an attribute or capacity name, `[domain/]identifier`. The domain may be omitted for
 * names that the driver defines.
 */
export function validateQualifiedName(name: string, field: string): FieldError[] {
  const [first = '', second, ...rest] = name.split('/');
  if (second === undefined) return validateIdentifier(first, field);
  if (rest.length > 0) return []; // As in Kubernetes, a name with more than one slash is accepted unchecked.
  return [
    ...(first === '' ? [invalid(field, '', 'the domain must not be empty')] : validateDriverName(first, field)),
    ...(second === '' ? [invalid(field, '', 'the name must not be empty')] : validateIdentifier(second, field)),
  ];
}

export function validateFullyQualifiedName(name: string, field: string): FieldError[] {
  const rule = 'a fully qualified name must be a domain and a name separated by a slash';
  return [...validateQualifiedName(name, field), ...(name.includes('/') ? [] : [invalid(field, name, rule)])];
}

function validateIdentifier(name: string, field: string): FieldError[] {
  return [
    ...(name.length > identifierBytesMax ? [tooLong(field, identifierBytesMax)] : []),
    ...problemsOf(field, name, cIdentifierProblems(name)),
  ];
}
