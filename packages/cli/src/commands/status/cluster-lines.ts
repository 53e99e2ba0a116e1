import { backupScheduleLabel, resourceTypes } from '@flotilla/api';
import { type Clock, errorMessage } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import type { StateDir } from '@flotilla/cluster';
import {
  type BackupSchedule,
  backupScheduleOf,
  diagnoseInfrastructure,
  type Report,
  renderReport,
  renderWarnings,
} from '@flotilla/why';
import { checkingOwnMember } from '../own-member.ts';

/** The time limit for diagnosing cluster problems. It allows for probing an unresponsive store member and node. */
const diagnosisMs = 10_000;

interface ClusterLines {
  readonly problems: readonly string[];
  readonly schedules: readonly string[];
}

/** Prints the problems of the store, DNS and the nodes on standard error, and then the backup schedules on standard output. */
export async function printClusterLines(state: StateDir, connect: () => Promise<ApiClient>, clock: Clock): Promise<void> {
  const { problems, schedules } = await clusterLines(state, connect, clock);
  for (const line of problems) console.error(line);
  for (const line of schedules) console.log(line);
}

async function clusterLines(state: StateDir, connect: () => Promise<ApiClient>, clock: Clock): Promise<ClusterLines> {
  const unchecked = (reason: string) => ({
    problems: [`\nThe store, DNS and the nodes were not checked: ${reason}`],
    schedules: [],
  });
  let client: ApiClient;
  try {
    client = await connect();
  } catch (error) {
    return unchecked(errorMessage(error));
  }

  // Closing the client fails its requests, so the diagnosis ends with what it has. Their errors then say nothing about the cluster.
  let isLate = false;
  const cancel = clock.after(diagnosisMs, () => {
    isLate = true;
    void client.close();
  });
  const reasonOf = (error: unknown) => (isLate ? `the API did not respond within ${diagnosisMs / 1_000} s` : errorMessage(error));

  // The schedules are read meanwhile, because a lost host can make the diagnosis take all of the time.
  const backups = scheduleLines(client).then(
    (schedules) => ({ problems: [], schedules }),
    (error: unknown) => ({ problems: [`\nThe backup schedules were not checked: ${reasonOf(error)}`], schedules: [] }),
  );
  try {
    const report = await checkingOwnMember(state, diagnoseInfrastructure(client));
    const { problems, schedules } = await backups;
    return { problems: [...reportLines(report), ...problems], schedules };
  } catch (error) {
    return unchecked(reasonOf(error));
  } finally {
    cancel();
    await client.close();
  }
}

function reportLines(report: Report): readonly string[] {
  const problems = report.findings.length === 0 ? [] : ['', renderReport(report).join('\n')];
  return [...problems, ...renderWarnings(report.warnings ?? [])];
}

async function scheduleLines(client: ApiClient): Promise<readonly string[]> {
  const { items } = await client
    .resource(resourceTypes.configMaps)
    .list({ namespace: 'kube-system', labelSelector: backupScheduleLabel });
  return items.flatMap((item) => backupScheduleOf(item) ?? []).map((schedule) => `\n${scheduleText(schedule)}`);
}

function scheduleText({ host, last, next, runningOn }: BackupSchedule): string {
  const lastText = last === undefined ? 'none' : `${last.time}, ${last.isPartial ? 'partial' : 'complete'}, by ${last.host}`;
  const nextText = runningOn === undefined ? (next ?? 'none; run "flotilla backup schedule"') : `running on ${runningOn}`;
  return `Backup schedule of ${host}\n  Last backup: ${lastText}\n  Next backup: ${nextText}`;
}
