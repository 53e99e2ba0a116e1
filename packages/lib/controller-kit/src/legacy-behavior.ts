import type { Namespace } from '@flotilla/api';

/** Whether an upgraded cluster keeps a behavior of an earlier release. See "Stricter defaults" in docs/operate/upgraded-clusters.md. */
export function keepsLegacy(kubeSystem: Namespace | undefined, behavior: string): boolean {
  return kubeSystem?.metadata.annotations?.[`legacy.flotilla.local/${behavior}`] === 'true';
}
