import { duplicate, type FieldError, invalid, notSupported, required } from '../../errors/field-error.js';
import type {
  AuditAnnotation,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicySpec,
  Validation,
} from '../../generated/types.js';
import type { Draft } from '../../objects.js';
import { isEmpty, problemsOf } from '../../validation/check.js';
import { qualifiedNameProblems } from '../../validation/names.js';
import { repeated } from '../../validation/repeated.js';
import { utf8Length } from '../../values/utf8.js';
import { validatePolicySpec } from './policy-spec.js';

const auditAnnotationsMax = 20;
/**
 * The size limit of an audit annotation's `valueExpression`. It is half the limit of the resulting value,
 * which concatenation can make longer than the expression.
 */
const auditExpressionBytesMax = 5 * 1024;
const reasons = ['Forbidden', 'Invalid', 'RequestEntityTooLarge'];

export function validatePolicy({ metadata, spec = {} }: Draft<ValidatingAdmissionPolicy>): FieldError[] {
  return [...validatePolicySpec(spec), ...validateOutcomes(spec, metadata?.name ?? '')];
}

function validateOutcomes(spec: Draft<ValidatingAdmissionPolicySpec>, name: string): FieldError[] {
  const { validations = [], auditAnnotations = [] } = spec;
  if (validations.length + auditAnnotations.length === 0) {
    const why = 'validations or auditAnnotations must contain at least one item';
    return [required('spec.validations', why), required('spec.auditAnnotations', why)];
  }
  const errors = validations.flatMap((validation, index) => validateValidation(validation, `spec.validations[${index}]`));
  const field = 'spec.auditAnnotations';
  if (auditAnnotations.length > auditAnnotationsMax) {
    errors.push(invalid(field, auditAnnotations, `must not have more than ${auditAnnotationsMax} auditAnnotations`));
  }
  const repeats = repeated(auditAnnotations.map(({ key = '' }) => key));
  return [
    ...errors,
    ...auditAnnotations.flatMap((annotation, index) => [
      ...validateAuditAnnotation(annotation, name, `${field}[${index}]`),
      ...(repeats.has(index) ? [duplicate(`${field}[${index}].key`, annotation.key ?? '')] : []),
    ]),
  ];
}

function validateValidation(validation: Draft<Validation>, at: string): FieldError[] {
  const { expression = '', message = '', messageExpression = '', reason } = validation;
  const errors = expression.trim() === '' ? [required(`${at}.expression`, 'expression is not specified')] : [];
  if (messageExpression !== '' && messageExpression.trim() === '') {
    errors.push(invalid(`${at}.messageExpression`, messageExpression, 'must be non-empty if specified'));
  }
  if (message !== '' && message.trim() === '') {
    errors.push(invalid(`${at}.message`, message, 'must be non-empty if specified'));
  } else if (/[\r\n]/.test(message.trim())) {
    errors.push(invalid(`${at}.message`, message, 'must not contain line breaks'));
  }
  if (reason !== undefined && !reasons.includes(reason)) errors.push(notSupported(`${at}.reason`, reason, reasons));
  return errors;
}

function validateAuditAnnotation(
  { key = '', valueExpression = '' }: Draft<AuditAnnotation>,
  name: string,
  at: string,
): FieldError[] {
  const field = `${at}.valueExpression`;
  const full = `${name}/${key}`;
  const errors =
    name === ''
      ? [invalid(`${at}.key`, key, 'requires metadata.name be non-empty')]
      : problemsOf(`${at}.key`, full, qualifiedNameProblems(full));
  const expression = valueExpression.trim();
  if (expression === '') errors.push(required(field, 'valueExpression is not specified'));
  else if (utf8Length(expression) > auditExpressionBytesMax) {
    errors.push(required(field, `must not exceed ${auditExpressionBytesMax} bytes in length`));
  }
  return errors;
}

/** Kubernetes also parses each `fieldRef`. Here the API server itself writes them. */
export function validatePolicyStatus({ status = {} }: Draft<ValidatingAdmissionPolicy>): FieldError[] {
  return (status.typeChecking?.expressionWarnings ?? []).flatMap(({ warning, fieldRef }, index) => {
    const at = `status.typeChecking.expressionWarnings[${index}]`;
    return [
      ...(isEmpty(warning) ? [required(`${at}.warning`)] : []),
      ...((fieldRef ?? '').trim() === '' ? [required(`${at}.fieldRef`)] : []),
    ];
  });
}
