import { type FieldError, forbidden, invalid } from '../../errors/field-error.js';
import type { CustomResourceDefinitionVersion, SelectableField } from '../../generated/types.js';
import type { Draft } from '../../objects.js';
import { checkDefaults } from '../../structural/check-defaults.js';
import { checkSchema, isUnsupportedKeyword } from '../../structural/check-schema.js';
import { checkStructural } from '../../structural/check-structural.js';
import { rulePathNames, schemaAtPath } from '../../structural/rule-path.js';
import type { StructuralSchema } from '../../structural/structural-schema.js';
import {
  all,
  each,
  eachKeyed,
  fields,
  isSet,
  optional,
  type Rule,
  reportedAt,
  unlessEmpty,
  untilError,
  when,
} from '../../validation/rules.js';
import { format, maxItems, nonEmpty, reject, textThat } from '../../validation/value-rules.js';
import { schemaForm } from './hub-form.js';

const columnTypes = ['boolean', 'date', 'integer', 'number', 'string'];
const columnFormats = ['byte', 'date', 'date-time', 'double', 'float', 'int32', 'int64', 'password'];
const deprecationWarningCharactersMax = 256;
const selectableFieldsMax = 8;

type Version = Draft<CustomResourceDefinitionVersion>;

const printable = format((text) => {
  const index = text.search(/[\p{C}\p{Zl}\p{Zp}]/u);
  return index < 0 ? [] : [`must only contain printable UTF-8 characters; non-printable character found at index ${index}`];
});

const deprecation: Rule<Version> = untilError(
  when(
    ({ deprecated }) => !deprecated,
    fields({ deprecationWarning: optional(reject('can only be set for deprecated versions')) }),
  ),
  fields({
    deprecationWarning: optional(
      textThat(
        ({ length }) => length <= deprecationWarningCharactersMax,
        `must be <= ${deprecationWarningCharactersMax} characters long`,
      ),
      textThat(isSet, 'must not be an empty string'),
      printable,
    ),
  }),
);

const simplePath: Rule<string> = untilError(
  nonEmpty(),
  textThat((path) => path.startsWith('.'), 'must be a simple json path starting with .'),
);

function pathUnder(...roots: readonly string[]): Rule<string> {
  const where = `${roots.length > 1 ? 'either ' : ''}${roots.join(' or ')}`;
  return untilError(
    simplePath,
    textThat((path) => roots.some((root) => path.startsWith(`${root}.`)), `should be a json path under ${where}`),
  );
}

function listedIn(values: readonly string[]): Rule<string> {
  const detail = `must be one of ${values.join(',')}`;
  return untilError(
    nonEmpty(detail),
    textThat((value) => values.includes(value), detail),
  );
}

const scaleAndColumns: Rule<Version> = fields({
  subresources: fields({
    scale: optional(
      fields({
        specReplicasPath: pathUnder('.spec'),
        statusReplicasPath: pathUnder('.status'),
        labelSelectorPath: unlessEmpty(pathUnder('.spec', '.status')),
      }),
    ),
  }),
  additionalPrinterColumns: each(
    fields({
      name: nonEmpty(),
      type: listedIn(columnTypes),
      format: unlessEmpty(listedIn(columnFormats)),
      jsonPath: reportedAt('.JSONPath', simplePath),
    }),
  ),
});

type Selectable = readonly Draft<SelectableField>[];

const selectableWithoutSchema: Rule<Selectable> = unlessEmpty((_fields, path) => {
  const isShared = path === 'spec.selectableFields';
  const condition = isShared ? 'validations.schema is included' : '`version.schema.openAPIV3Schema` is not included';
  return [invalid(path, '', `may only be set when ${condition}`)];
});

function selectableIn(schema: StructuralSchema): Rule<Selectable> {
  const exists = (jsonPath: string) =>
    jsonPath !== '' && rulePathNames(jsonPath) !== undefined && schemaAtPath(jsonPath, schema) !== undefined;
  const existing = textThat(exists, 'is an invalid path: does not refer to a valid field');
  const outsideMetadata = textThat(
    (jsonPath) => rulePathNames(jsonPath)?.[0] !== 'metadata',
    'must not point to fields in metadata',
  );
  const comparable = textThat(
    (jsonPath) => ['string', 'boolean', 'integer'].includes(schemaAtPath(jsonPath, schema)?.type ?? ''),
    'must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.',
  );

  return all(
    eachKeyed((unique) => fields({ jsonPath: untilError(nonEmpty(), existing, all(outsideMetadata, comparable, unique)) })),
    (items = [], path) => {
      const distinct = new Set(items.map(({ jsonPath = '' }) => jsonPath));
      return maxItems(selectableFieldsMax)([...distinct].filter(exists), path);
    },
  );
}

/**
 * Validates one entry of `spec.versions`.
 * @param status whether the version has the status subresource
 */
export function checkVersion(path: string, version: Version, status: boolean): FieldError[] {
  return [...deprecation(version, path), ...checkParts(path, `${path}.schema`, version, status)];
}

/**
 * Validates the schema, subresources, printer columns and selectable fields of a CRD version.
 * @param schemaPath the field path of the parent of `openAPIV3Schema`
 */
export function checkParts(path: string, schemaPath: string, parts: Version, status: boolean): FieldError[] {
  // The cast is unchecked here; `checkVersionSchema` validates the schema below.
  const schema = parts.schema?.openAPIV3Schema as StructuralSchema | undefined;
  const selectable = schema === undefined ? selectableWithoutSchema : selectableIn(schema);
  return [
    ...(schema === undefined ? [] : checkVersionSchema(`${schemaPath}.openAPIV3Schema`, schema, status)),
    ...scaleAndColumns(parts, path),
    ...selectable(parts.selectableFields, `${path}.selectableFields`),
  ];
}

function checkVersionSchema(path: string, schema: StructuralSchema, status: boolean): FieldError[] {
  const errors: FieldError[] = [];
  if (status) errors.push(...checkRootWithStatus(path, schema));
  if (schema.nullable === true) errors.push(forbidden(`${path}.nullable`, 'nullable cannot be true at the root'));
  const refused = checkSchema(path, schema);
  // Skip the structural schema check, which would report the unsupported keywords a second time.
  if (refused.some(isUnsupportedKeyword)) return [...errors, ...refused];
  const structural = checkStructural(path, schema);
  if (structural.length > 0) return [...errors, ...structural, ...refused];
  return [...errors, ...checkDefaults(path, schema), ...refused];
}

/** The keywords allowed at the schema's root when the status subresource is enabled. */
const rootMembers: ReadonlySet<string> = new Set(
  'description type format title maximum exclusiveMaximum minimum exclusiveMinimum maxLength minLength pattern maxItems minItems uniqueItems multipleOf required items properties externalDocs example x-kubernetes-preserve-unknown-fields x-kubernetes-validations'.split(
    ' ',
  ),
);
const rootMembersText =
  '[Description Type Format Title Maximum ExclusiveMaximum Minimum ExclusiveMinimum MaxLength MinLength Pattern MaxItems MinItems UniqueItems MultipleOf Required Items Properties ExternalDocs Example XPreserveUnknownFields XValidations]';

function checkRootWithStatus(path: string, schema: StructuralSchema): FieldError[] {
  if (schema.type !== undefined && schema.type !== 'object') {
    const why = 'only "object" is allowed as the type at the root of the schema if the status subresource is enabled';
    return [invalid(`${path}.type`, schema.type, why)];
  }
  if (Object.keys(schema).every((name) => rootMembers.has(name))) return [];
  const why = `only ${rootMembersText} fields are allowed at the root of the schema if the status subresource is enabled`;
  return [invalid(path, schemaForm(schema), why)];
}
