import { defaultProfile, type ProfileDeps, type ProfilePlugin, type Trial } from '@flotilla/scheduling';
import { applyProfile } from './apply-profile.js';
import { readPluginArgs } from './plugin-args.js';
import type { SchedulerConfig } from './read-config.js';

/**
 * The plugins of each profile, by `schedulerName`.
 * @throws ConfigError
 */
export function profilesOf(
  { profiles }: SchedulerConfig,
  deps: ProfileDeps,
): Readonly<Record<string, (trial: Trial) => readonly ProfilePlugin[]>> {
  return Object.fromEntries(
    profiles.map((profile) => {
      const args = readPluginArgs(profile);
      return [profile.schedulerName, (trial: Trial) => applyProfile(defaultProfile(deps, trial, args), profile)];
    }),
  );
}

/**
 * Validates the profiles at startup rather than after winning the leader election.
 * @throws ConfigError
 */
export function checkProfiles(config: SchedulerConfig): void {
  // The cast is safe, because plugins use their dependencies only when they run, and none runs here.
  const nothing = {} as ProfileDeps;
  for (const plan of Object.values(profilesOf(config, nothing))) plan({ fits: () => false });
}
