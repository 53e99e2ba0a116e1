import { ageColumn, nameColumn, textColumn } from '../../columns/column.js';
import { metadataParts } from '../../definition.js';
import { type FieldError, forbidden, invalid, required, tooLong } from '../../errors/field-error.js';
import { goForm } from '../../errors/go-form.js';
import type { VolumeAttachment, VolumeAttachmentSource, VolumeError } from '../../generated/types.js';
import { equalIgnoringEmptyLists } from '../../json.js';
import type { Draft } from '../../objects.js';
import { between, problemsOf } from '../../validation/check.js';
import { validateDriverName } from '../../validation/driver-name.js';
import { dns1123SubdomainProblems } from '../../validation/names.js';
import { immutableMessage } from '../../validation/object-meta.js';
import { utf8Length } from '../../values/utf8.js';
import { validateVolumeSource } from '../core/persistent-volume-validation.js';
import { define, statusOf } from '../define.js';
import { resourceTypes } from '../resource-types.js';
import { validateInlineVolume } from './inline-volume.js';
import { parametersBytesMax, validateSize } from './parameters.js';

const messageBytesMax = 1024;
const specShape = {
  Attacher: '',
  Source: { PersistentVolumeName: null, InlineVolumeSpec: null },
  NodeName: '',
} as const;

export const volumeAttachments = define<VolumeAttachment>({
  ...resourceTypes.volumeAttachments,
  returnsDeleted: true,
  allowUnconditionalUpdate: false,
  subresources: [statusOf(resourceTypes.volumeAttachments)],
  statusKeeps: metadataParts,
  columns: [
    nameColumn,
    { ...textColumn<VolumeAttachment>('Attacher', 'The driver that attaches it.', ({ spec }) => spec.attacher), format: 'name' },
    textColumn('PV', 'The volume.', ({ spec }) => spec.source.persistentVolumeName ?? ''),
    textColumn('Node', 'The node that it is attached to.', ({ spec }) => spec.nodeName),
    {
      ...textColumn<VolumeAttachment>('Attached', 'Whether it is attached.', ({ status }) => status?.attached ?? false),
      type: 'boolean',
    },
    ageColumn,
  ],

  validate({ spec = {} }) {
    const { nodeName = '' } = spec;
    return [
      ...validateDriverName(spec.attacher, 'spec.attacher'),
      ...validateSource(spec.source ?? {}, 'spec.source'),
      ...problemsOf('spec.nodeName', nodeName, dns1123SubdomainProblems(nodeName)),
    ];
  },

  validateStrictly({ spec }) {
    const inline = spec?.source?.inlineVolumeSpec;
    const errors = inline === undefined ? [] : validateVolumeSource(inline, '');
    return errors.map((error) => ({ ...error, field: error.field.replace(/^spec/, 'spec.source.inlineVolumeSpec') }));
  },

  validateUpdate: ({ spec = {} }, old) => {
    const printed = goForm({ ...spec, source: spec.source ?? {} }, specShape);
    return equalIgnoringEmptyLists(spec, old.spec) ? [] : [invalid('spec', printed, immutableMessage)];
  },
  validateStatusUpdate: ({ status }) => [
    ...validateSize(status?.attachmentMetadata, 'status.attachmentMetadata'),
    ...validateVolumeError(status?.attachError, 'status.attachError'),
    ...validateVolumeError(status?.detachError, 'status.detachError'),
  ],
});

function validateVolumeError({ message = '', errorCode }: Draft<VolumeError> = {}, field: string): FieldError[] {
  return [
    // As in Kubernetes, the error states `parametersBytesMax`, although the enforced limit is `messageBytesMax`.
    ...(utf8Length(message) > messageBytesMax ? [tooLong(`${field}.message`, parametersBytesMax)] : []),
    ...between(`${field}.errorCode`, errorCode, 0, 2_147_483_647),
  ];
}

function validateSource(
  { persistentVolumeName: name, inlineVolumeSpec }: Draft<VolumeAttachmentSource>,
  field: string,
): FieldError[] {
  const one = 'must specify exactly one of inlineVolumeSpec and persistentVolumeName';
  if (name !== undefined && inlineVolumeSpec !== undefined) return [forbidden(field, one)];
  if (inlineVolumeSpec !== undefined) return validateInlineVolume(inlineVolumeSpec, `${field}.inlineVolumeSpec`);
  if (name === undefined) return [required(field, one)];
  const at = `${field}.persistentVolumeName`;
  if (name === '') return [required(at, 'must specify non empty persistentVolumeName')];
  return problemsOf(at, name, dns1123SubdomainProblems(name));
}
