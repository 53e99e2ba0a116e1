import { ageColumn, nameColumn, textColumn } from '../../columns/column.js';
import type { ResourceQuota } from '../../generated/types.js';
import { define, statusOf } from '../define.js';
import { resourceTypes } from '../resource-types.js';
import { validateQuota, validateQuotaStatus, validateQuotaUpdate } from './quota-validation.js';

export const resourceQuotas = define<ResourceQuota>({
  ...resourceTypes.resourceQuotas,
  shortNames: ['quota'],
  returnsDeleted: true,
  subresources: [statusOf(resourceTypes.resourceQuotas)],
  columns: [
    nameColumn,
    textColumn('Request', 'Usage and quota of requests.', (quota) => usageText(quota, (name) => !name.startsWith('limits.'))),
    textColumn('Limit', 'Usage and quota of limits.', (quota) => usageText(quota, (name) => name.startsWith('limits.'))),
    ageColumn,
  ],

  validate: validateQuota,
  validateUpdate: validateQuotaUpdate,
  validateStatusUpdate: validateQuotaStatus,
});

function usageText({ status }: ResourceQuota, counts: (name: string) => boolean): string {
  const names = Object.keys(status?.hard ?? {})
    .filter(counts)
    .sort();
  return names.map((name) => `${name}: ${status?.used?.[name] ?? '0'}/${status?.hard?.[name]}`).join(', ');
}
