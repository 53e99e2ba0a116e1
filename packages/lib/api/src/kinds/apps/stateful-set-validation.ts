import { type FieldError, invalid, notSupported, required } from '../../errors/field-error.js';
import { goForm } from '../../errors/go-form.js';
import type { PodTemplateSpec, StatefulSet, StatefulSetSpec, StatefulSetUpdateStrategy, Volume } from '../../generated/types.js';
import type { Draft } from '../../objects.js';
import { validateClaimSpec } from '../../pods/validate-claim.js';
import { validateLongRunning, validateMatch, validatePodTemplate, validateSelector } from '../../pods/validate-template.js';
import { nonNegative, problemsOf } from '../../validation/check.js';
import { atMost100Percent, percentOf, validateIntOrPercent } from '../../validation/int-or-percent.js';
import { validateLabelSelector } from '../../validation/label-selector.js';
import { dns1123LabelProblems } from '../../validation/names.js';
import { partitionStrategyShape } from './strategy-shapes.js';

const retentions = ['Retain', 'Delete'];

/** `volumeClaimTemplates` and `serviceName` are immutable, so they are validated only on create. */
export function validateStatefulSet({ spec = {} }: Draft<StatefulSet>, old?: StatefulSet): FieldError[] {
  const { selector, podManagementPolicy: management = '', volumeClaimTemplates: claims = [], serviceName = '' } = spec;
  const isNew = old === undefined;
  const template = asPods(spec);
  return [
    ...(management === ''
      ? [required('spec.podManagementPolicy')]
      : ['OrderedReady', 'Parallel'].includes(management)
        ? []
        : [invalid('spec.podManagementPolicy', management, "must be 'OrderedReady' or 'Parallel'")]),
    ...validateStrategy(spec.updateStrategy ?? {}, 'spec.updateStrategy'),
    ...validateRetention(spec, 'spec.persistentVolumeClaimRetentionPolicy'),
    ...(isNew
      ? claims.flatMap((claim, index) => [
          ...(claim.metadata?.name ? [] : [required(`spec.volumeClaimTemplates[${index}].metadata.name`)]),
          ...validateClaimSpec(claim.spec ?? {}, `spec.volumeClaimTemplates[${index}].spec`),
        ])
      : []),
    ...nonNegative('spec.replicas', spec.replicas),
    ...nonNegative('spec.minReadySeconds', spec.minReadySeconds),
    ...nonNegative('spec.ordinals.start', spec.ordinals?.start),
    ...(isNew && serviceName !== '' ? problemsOf('spec.serviceName', serviceName, dns1123LabelProblems(serviceName)) : []),
    ...validateSelector(selector, 'statefulset'),
    ...(validateLabelSelector(selector, '').length > 0
      ? [invalid('spec.selector', selector, '')]
      : [...validateMatch(selector, template, 'spec.template'), ...validatePodTemplate(template, 'spec.template')]),
    ...validateLongRunning(template, 'StatefulSet', 'spec.template.spec'),
  ];
}

/**
 * Returns the template as the controller applies it. Each claim template becomes a volume and
 * replaces any volume of the same name. `hostname` and `subdomain` are removed, because the
 * controller sets them.
 */
function asPods({ template = {}, volumeClaimTemplates = [] }: Draft<StatefulSetSpec>): Draft<PodTemplateSpec> {
  const names = volumeClaimTemplates.flatMap(({ metadata }) => metadata?.name ?? []);
  const claimed = new Set(names);
  const own = (template.spec?.volumes ?? []).filter(({ name = '' }) => !claimed.has(name));
  const claims = [...claimed].map((name): Draft<Volume> => ({ name, persistentVolumeClaim: { claimName: name } }));
  const { subdomain, hostname, ...rest } = template.spec ?? {};
  return { ...template, spec: { ...rest, volumes: [...claims, ...own] } };
}

function validateStrategy(strategy: Draft<StatefulSetUpdateStrategy>, field: string): FieldError[] {
  const { type = '', rollingUpdate } = strategy;
  const at = `${field}.rollingUpdate`;
  if (type === '') return [required(field)];
  if (type === 'OnDelete') {
    return rollingUpdate === undefined
      ? []
      : [
          invalid(
            at,
            goForm(rollingUpdate, partitionStrategyShape.RollingUpdate),
            "only allowed for updateStrategy 'RollingUpdate'",
          ),
        ];
  }
  if (type !== 'RollingUpdate')
    return [invalid(field, goForm(strategy, partitionStrategyShape), "must be 'RollingUpdate' or 'OnDelete'")];
  const { partition, maxUnavailable } = rollingUpdate ?? {};
  return [
    ...nonNegative(`${at}.partition`, partition),
    ...validateIntOrPercent(maxUnavailable, `${at}.maxUnavailable`),
    ...(maxUnavailable !== undefined && percentOf(maxUnavailable) === 0
      ? [invalid(`${at}.maxUnavailable`, maxUnavailable, 'cannot be 0')]
      : []),
    ...atMost100Percent(maxUnavailable, `${at}.maxUnavailable`),
  ];
}

function validateRetention(
  { persistentVolumeClaimRetentionPolicy: policy }: Draft<StatefulSetSpec>,
  field: string,
): FieldError[] {
  if (policy === undefined) return [];
  return (['whenDeleted', 'whenScaled'] as const).flatMap((name) => {
    const value = policy[name] ?? '';
    return retentions.includes(value) ? [] : [notSupported(`${field}.${name}`, value, retentions)];
  });
}
