import { type FieldError, forbidden, invalid, required } from '../errors/field-error.js';
import type {
  ConfigMapProjection,
  DownwardAPIVolumeFile,
  KeyToPath,
  ProjectedVolumeSource,
  ServiceAccountTokenProjection,
} from '../generated/types.js';
import type { Draft } from '../objects.js';
import { all, alternatives, fields, isSet, type Rule, reportedAt } from '../validation/rules.js';
import { atLeast, atMost, demand, inRange, nonEmpty, reject } from '../validation/value-rules.js';
import { fieldRefIn, resourceFieldRefIn } from './downward-api.js';
import { filePath } from './paths.js';

const modeMax = 0o777;
const tokenSecondsMin = 600;

export const validateMode: Rule<number> = inRange(0, modeMax, 'must be a number between 0 and 0777 (octal), both inclusive');

const fileName: Rule<string> = all(nonEmpty(), filePath('volumeFile'));

export const validateKeyToPath: Rule<Draft<KeyToPath>> = fields({ key: nonEmpty(), path: fileName, mode: validateMode });

export const validateDownwardFile: Rule<Draft<DownwardAPIVolumeFile>> = all(
  fields({ path: fileName }),
  alternatives(
    { fieldRef: fieldRefIn('volume'), resourceFieldRef: resourceFieldRefIn('volume') },
    {
      none: demand('one of fieldRef and resourceFieldRef is required'),
      extra: reportedAt('', reject('fieldRef and resourceFieldRef can not be specified simultaneously', 'resource')),
    },
  ),
  fields({ mode: validateMode }),
);

const tokenLifetime: Rule<Draft<ServiceAccountTokenProjection>> = fields({
  expirationSeconds: [
    atLeast(tokenSecondsMin, 'may not specify a duration less than 10 minutes'),
    atMost(2 ** 32, 'may not specify a duration larger than 2^32 seconds'),
  ],
});

/** Validates a projected volume. Its sources share one directory, so their paths must be unique. */
export function validateProjected({ defaultMode, sources = [] }: Draft<ProjectedVolumeSource>, at: string): FieldError[] {
  const paths = new Set<string>();
  const taken = (path: string, named: string): FieldError[] => {
    if (path === '') return [];
    if (paths.has(path)) return [invalid(at, named, 'conflicting duplicate paths')];
    paths.add(path);
    return [];
  };

  const errors = [...validateMode(defaultMode, `${at}.defaultMode`)];
  for (const [index, source] of sources.entries()) {
    const here = `${at}.sources[${index}]`;
    const { secret, configMap, downwardAPI, serviceAccountToken: token } = source;
    if (secret !== undefined) errors.push(...validateKeys(secret, `${here}.secret`, taken));
    if (configMap !== undefined) errors.push(...validateKeys(configMap, `${here}.configMap`, taken));
    for (const file of downwardAPI?.items ?? []) {
      errors.push(...validateDownwardFile(file, `${here}.downwardAPI`), ...taken(file.path ?? '', file.path ?? ''));
    }
    if (token !== undefined) {
      errors.push(...tokenLifetime(token, `${here}.serviceAccountToken`), ...fileName(token.path, `${at}.path`));
    }
    if (Object.values(source).filter(isSet).length > 1) {
      errors.push(forbidden(here, 'may not specify more than 1 volume type per source'));
    }
  }
  return errors;
}

function validateKeys(
  { name = '', items = [] }: Draft<ConfigMapProjection>,
  at: string,
  taken: (path: string, named: string) => FieldError[],
): FieldError[] {
  const errors = name === '' ? [required(`${at}.name`)] : [];
  for (const [index, item] of items.entries()) {
    errors.push(...validateKeyToPath(item, `${at}.items[${index}]`), ...taken(item.path ?? '', name));
  }
  return errors;
}
