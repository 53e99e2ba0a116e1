import { ageColumn, nameColumn, textColumn, wide } from '../../columns/column.js';
import { addressesOf } from '../../columns/load-balancer.js';
import { mapText } from '../../columns/pod-template.js';
import type { Service } from '../../generated/types.js';
import { dns1123LabelProblems, maskTrailingDash } from '../../validation/names.js';
import { warnOfIps } from '../../warnings/address-warnings.js';
import { define, statusOf } from '../define.js';
import { resourceTypes } from '../resource-types.js';
import { validateFamilyCount } from './service-addresses.js';
import { defaultService } from './service-defaults.js';
import { validateServiceStatus } from './service-status.js';
import { keepAllocatedValues } from './service-update.js';
import { validateService } from './service-validation.js';
import { warningsOfService } from './service-warnings.js';

export const services = define<Service>({
  ...resourceTypes.services,
  shortNames: ['svc'],
  categories: ['all'],
  returnsDeleted: true,
  storagePath: 'services/specs',
  allowCreateOnUpdate: true,
  subresources: [
    {
      name: 'proxy',
      group: '',
      version: 'v1',
      kind: 'ServiceProxyOptions',
      verbs: ['create', 'delete', 'get', 'patch', 'update'],
    },
    statusOf(resourceTypes.services),
  ],
  columns: [
    nameColumn,
    textColumn('Type', 'The type of the Service.', (service) => service.spec.type ?? ''),
    textColumn('Cluster-IP', 'The cluster IP.', (service) => orNone(service.spec.clusterIPs?.[0] ?? service.spec.clusterIP)),
    textColumn('External-IP', 'The external addresses.', externalText),
    textColumn('Port(s)', 'The ports and node ports.', portsText),
    ageColumn,
    wide(textColumn('Selector', 'The pod selector or labels.', ({ spec }) => mapText(spec.selector))),
  ],
  selectableFields: {
    'spec.clusterIP': (service) => service.spec.clusterIP ?? '',
    'spec.type': (service) => service.spec.type ?? '',
  },
  nameProblems: (name, prefix) => dns1123LabelProblems(prefix ? maskTrailingDash(name) : name),

  defaults: defaultService,

  prepareForCreate(draft) {
    draft.status = { loadBalancer: {} };
    const { clusterIP = '', clusterIPs = [] } = draft.spec ?? {};
    if (draft.spec !== undefined && clusterIP !== '' && clusterIPs.length === 0) draft.spec.clusterIPs = [clusterIP];
  },

  prepareForUpdate: keepAllocatedValues,
  validate: validateService,
  validateStrictly: validateFamilyCount,
  warnings: warningsOfService,
  statusWarnings: ({ status }) => warnOfIps(status?.loadBalancer?.ingress, 'status.loadBalancer.ingress'),
  validateStatusUpdate: validateServiceStatus,
});

function externalText(service: Service): string {
  const external = service.spec.externalIPs ?? [];
  if (service.spec.type === 'ExternalName') return service.spec.externalName ?? '';
  if (service.spec.type !== 'LoadBalancer') return external.length > 0 ? external.join(',') : '<none>';
  const all = [...addressesOf(service.status?.loadBalancer?.ingress), ...external];
  return all.length > 0 ? all.join(',') : '<pending>';
}

function portsText(service: Service): string {
  const ports = service.spec.ports ?? [];
  if (ports.length === 0) return '<none>';
  return ports
    .map(
      ({ port, nodePort, protocol }) =>
        `${port}${nodePort === undefined || nodePort === 0 ? '' : `:${nodePort}`}/${protocol ?? ''}`,
    )
    .join(',');
}

function orNone(text: string | undefined): string {
  return text === undefined || text === '' ? '<none>' : text;
}
