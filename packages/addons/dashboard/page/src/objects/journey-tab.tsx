import { useState } from 'preact/hooks';
import type { KubeObject } from '../api/api.ts';
import { journeyOf } from './journey.ts';
import { useEvents } from './summary-tab.tsx';

/** A step-by-step timeline of a pod from creation to running, with one lane per component. */
export function JourneyTab({ pod }: { readonly pod: KubeObject }) {
  const { namespace = '', uid, resourceVersion } = pod.metadata;
  const steps = journeyOf(pod, useEvents(namespace, uid, resourceVersion));
  // Events arrive late, so a step's number may change.
  const [chosenKey, setChosenKey] = useState<string>();
  const keys = steps.map(({ atMs, what }) => `${atMs} ${what}`);
  const chosen = Math.max(0, keys.indexOf(chosenKey ?? ''));
  const setChosen = (index: number) => setChosenKey(keys[index]);
  const startMs = steps[0]?.atMs ?? 0;
  const endMs = steps.at(-1)?.atMs ?? 0;
  const lanes = [...new Set(steps.map(({ who }) => who))];
  const step = steps[chosen];
  const move = (by: number) => setChosen(Math.min(steps.length - 1, Math.max(0, chosen + by)));

  return (
    <section class="journey">
      <p class="quiet">{`${steps.length} steps in ${((endMs - startMs) / 1_000).toFixed(1)} s, from events and conditions.`}</p>
      <div class="lanes">
        {lanes.map((who) => (
          <div key={who} class="lane">
            <b>{who}</b>
            <div>
              {steps.map((one, index) =>
                one.who !== who ? null : (
                  <button
                    type="button"
                    key={keys[index]}
                    class={index === chosen ? 'chosen' : ''}
                    style={{ left: `${(index * 100) / Math.max(1, steps.length)}%` }}
                    title={one.what}
                    aria-label={`${index + 1}: ${who} ${one.what}`}
                    aria-pressed={index === chosen}
                    onClick={() => setChosen(index)}
                  >
                    {index + 1}
                  </button>
                ),
              )}
            </div>
          </div>
        ))}
      </div>
      <div class="bar">
        <button type="button" onClick={() => move(-1)}>
          Back
        </button>
        <button type="button" onClick={() => move(1)}>
          Next
        </button>
        {step !== undefined && (
          <p role="status">
            <b>{`${chosen + 1}. The ${step.who} ${step.what}`}</b> {`after ${((step.atMs - startMs) / 1_000).toFixed(1)} s. `}
            <span class="quiet">{step.detail}</span>
          </p>
        )}
      </div>
    </section>
  );
}
