import { composeNames } from '@flotilla/api';
import { fieldAt, textAt } from '@flotilla/records';

/** The pod template of a Deployment, Job or CronJob, if it is that of a Compose service. */
export function composeTemplateOf(workload: unknown): unknown {
  const template = fieldAt(fieldAt(workload, 'spec', 'jobTemplate') ?? workload, 'spec', 'template');
  const isService =
    textAt(template, 'metadata', 'annotations', composeNames.podAnnotation) ??
    textAt(template, 'metadata', 'labels', composeNames.serviceLabel);
  return isService === undefined ? undefined : template;
}
