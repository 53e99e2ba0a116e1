import { nodeScoreMax } from '../limits.js';

/** Scales so that the largest score becomes 100; reversed, so that it becomes 0. In place, in whole numbers as Kubernetes does. */
export function normalizeToMax(scores: number[], reverse: boolean): void {
  let max = 0;
  for (const score of scores) if (score > max) max = score;
  if (max === 0) {
    scores.fill(reverse ? nodeScoreMax : 0);
    return;
  }
  for (let i = 0; i < scores.length; i++) {
    const scaled = Math.floor(((scores[i] ?? 0) * nodeScoreMax) / max);
    scores[i] = reverse ? nodeScoreMax - scaled : scaled;
  }
}
