export { errorShareText } from './error-share.ts';
export { type Members, siteTypes, type Workload } from './members.ts';
export { RecordCache } from './record-cache.ts';
export { changesOf, type ObjectChange } from './release-changes.ts';
export { type ApplicationSummary, type Survey, surveyApplications, trafficEventsIn } from './summarize.ts';
