import { ageColumn, type Column, countColumn, nameColumn, sinceText, textColumn, wide } from '../../columns/column.js';
import { type FieldError, invalid, notSupported, required } from '../../errors/field-error.js';
import type { CronJob, JobSpec } from '../../generated/types.js';
import type { Draft } from '../../objects.js';
import { nonNegative, oneOf } from '../../validation/check.js';
import { isNonIanaZone } from '../../values/time-zones.js';
import { warningsOfJob } from '../../warnings/workload-warnings.js';
import { define, statusOf } from '../define.js';
import { resourceTypes } from '../resource-types.js';
import { scheduleProblem } from './cron-schedule.js';
import { defaultJobTemplate } from './job-strategy.js';
import { validateJobSpec } from './job-validation.js';

/** Job names add an 11-character suffix and must fit the 63 characters of a DNS label. */
const nameMax = 52;

export const cronJobs = define<CronJob>({
  ...resourceTypes.cronJobs,
  shortNames: ['cj'],
  categories: ['all'],
  generation: true,
  // A status update cannot add a finalizer without a domain. Kubernetes accepts one.
  subresources: [statusOf(resourceTypes.cronJobs)],
  columns: [
    nameColumn,
    textColumn('Schedule', 'The schedule in cron format.', ({ spec }) => spec.schedule),
    textColumn('Timezone', 'The time zone of the schedule.', ({ spec }) => spec.timeZone ?? '<none>'),
    {
      ...textColumn<CronJob>('Suspend', 'Whether it is suspended.', suspendText),
      type: 'boolean',
    },
    countColumn('Active', 'How many of its jobs are running.', ({ status }) => (status?.active ?? []).length),
    textColumn('Last Schedule', 'When a job was last scheduled.', ({ status }, nowMs) =>
      status?.lastScheduleTime === undefined ? '<none>' : sinceText(status.lastScheduleTime, nowMs),
    ),
    ageColumn,
    ...jobColumns(),
  ],

  defaults(draft) {
    draft.spec ??= {};
    const { spec } = draft;
    spec.concurrencyPolicy ||= 'Allow';
    spec.suspend ??= false;
    spec.successfulJobsHistoryLimit ??= 3;
    spec.failedJobsHistoryLimit ??= 1;
    spec.jobTemplate ??= {};
    spec.jobTemplate.metadata ??= {};
    spec.jobTemplate.spec ??= {};
    defaultJobTemplate(spec.jobTemplate.spec);
  },

  validate({ spec = {} }, old) {
    const { schedule = '', jobTemplate } = spec;
    return [
      ...(schedule === '' ? [required('spec.schedule')] : validateSchedule(schedule, spec.timeZone, old?.spec.schedule)),
      ...nonNegative('spec.startingDeadlineSeconds', spec.startingDeadlineSeconds),
      ...(old !== undefined && old.spec.timeZone === spec.timeZone ? [] : validateTimeZone(spec.timeZone)),
      ...oneOf('spec.concurrencyPolicy', spec.concurrencyPolicy, ['Allow', 'Forbid', 'Replace']),
      ...validateJobSpec(jobTemplate?.spec ?? {}, 'spec.jobTemplate.spec'),
      ...validateOwnSelector(jobTemplate?.spec ?? {}, 'spec.jobTemplate.spec'),
      ...nonNegative('spec.successfulJobsHistoryLimit', spec.successfulJobsHistoryLimit),
      ...nonNegative('spec.failedJobsHistoryLimit', spec.failedJobsHistoryLimit),
    ];
  },
  warnings: (draft, old) => [
    ...warningsOfJob(draft, old, draft.spec?.jobTemplate?.spec, 'spec.jobTemplate.spec'),
    ...warnOfAbbreviation(draft.spec?.timeZone ?? ''),
    ...(old === undefined ? [] : warnOfZone(draft.spec?.schedule ?? '')),
  ],
  validateStrictly({ spec: { timeZone, schedule = '' } = {} }) {
    const prefix = /^(?:CRON_)?TZ=(\S+)/.exec(schedule)?.[1] ?? 'Local';
    const isKnown = prefix === 'Local' || (isTimeZone(prefix) && !isNonIanaZone(prefix));
    return [
      ...(isNonIanaZone(timeZone ?? '') ? [invalid('spec.timeZone', timeZone, `unknown time zone ${timeZone}`)] : []),
      ...(isKnown ? [] : [invalid('spec.schedule', prefix, `unknown time zone ${prefix}`)]),
    ];
  },
  validateCreate: ({ metadata: { name = '' } = {} }) =>
    name.length > nameMax ? [invalid('metadata.name', name, `must be no more than ${nameMax} characters`)] : [],
});

/**
 * Warns about TZ or CRON_TZ in the schedule, on updates only. The odd path `spec.spec.schedule` matches
 * Kubernetes' warning.
 */
function warnOfZone(schedule: string): string[] {
  const documented = 'see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details';
  return schedule.includes('TZ') ? [`cannot use TZ or CRON_TZ in spec.spec.schedule, use timeZone instead, ${documented}`] : [];
}

/** `Intl` also accepts ambiguous abbreviations: its `BST` is in Bangladesh, not in Britain. */
function warnOfAbbreviation(zone: string): string[] {
  if (zone.length !== 3 || !isNonIanaZone(zone) || !isTimeZone(zone)) return [];
  const { timeZone } = new Intl.DateTimeFormat('en', { timeZone: zone }).resolvedOptions();
  return [`spec.timeZone: "${zone}" is ambiguous and is treated as "${timeZone}"; use an IANA time zone name`];
}

function suspendText({ spec: { suspend } }: CronJob): string {
  if (suspend === undefined) return '<unset>';
  return suspend ? 'True' : 'False';
}

function jobColumns(): Column<CronJob>[] {
  const containers = ({ spec }: CronJob) => spec.jobTemplate.spec?.template.spec?.containers ?? [];
  return [
    wide(
      textColumn('Containers', 'The containers of its pods.', (job) =>
        containers(job)
          .map(({ name }) => name)
          .join(','),
      ),
    ),
    wide(
      textColumn('Images', 'The images of its pods.', (job) =>
        containers(job)
          .map(({ image }) => image ?? '')
          .join(','),
      ),
    ),
    // Always `<none>`, because validation forbids a selector in a CronJob's `jobTemplate`.
    wide(textColumn('Selector', 'The pod selector or labels.', () => '<none>')),
  ];
}

/** @param before the old schedule on an update; if it had TZ or CRON_TZ, the new one may too */
function validateSchedule(schedule: string, timeZone: string | undefined, before = ''): FieldError[] {
  const at = 'spec.schedule';
  const zone = /^(CRON_)?TZ=\S+\s+/.exec(schedule)?.[0] ?? '';
  const rest = schedule.slice(zone.length);
  const problem = scheduleProblem(rest);
  const errors = problem === undefined ? [] : [invalid(at, schedule, problem)];
  if (!schedule.includes('TZ')) return errors;
  const allowed = before.includes('TZ');
  if (allowed && timeZone === undefined) return errors;
  const why = allowed
    ? 'cannot use both timeZone field and TZ or CRON_TZ in schedule'
    : 'cannot use TZ or CRON_TZ in schedule, use timeZone field instead';
  return [...errors, invalid(at, schedule, why)];
}

function validateTimeZone(zone: string | undefined): FieldError[] {
  if (zone === undefined) return [];
  const refuse = (why: string) => [invalid('spec.timeZone', zone, why)];
  if (zone === '') return refuse('timeZone must be nil or non-empty string');
  if (zone.toLowerCase() === 'local') {
    return refuse('timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones');
  }
  return isTimeZone(zone) ? [] : refuse(`unknown time zone ${zone}`);
}

/**
 * Rejects offsets such as +01:00, which `Intl` accepts but which are not IANA zone names.
 * Kubernetes also accepts `Factory`, the placeholder for an unset zone.
 */
function isTimeZone(zone: string): boolean {
  if (!/^[A-Za-z]/.test(zone)) return false;
  try {
    new Intl.DateTimeFormat('en', { timeZone: zone });
    return true;
  } catch {
    // `Intl.DateTimeFormat` throws for an unknown time zone.
    return false;
  }
}

function validateOwnSelector({ selector, manualSelector }: Draft<JobSpec>, at: string): FieldError[] {
  return [
    ...(selector === undefined ? [] : [invalid(`${at}.selector`, selector, '`selector` will be auto-generated')]),
    ...(manualSelector === true ? [notSupported(`${at}.manualSelector`, manualSelector, ['nil', 'false'])] : []),
  ];
}
