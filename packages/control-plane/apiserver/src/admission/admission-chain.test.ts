import assert from 'node:assert/strict';
import { test } from 'node:test';
import { admit } from '../testing/admission.js';
import type { AdmissionPlugin } from './admission.js';

test('validation follows mutation, which is repeated once, and only if a plugin requires it', async () => {
  const phasesOf = async (requiresAnother: boolean) => {
    const phases: string[] = [];
    const plugin: AdmissionPlugin = {
      name: 'Example',
      handles: () => true,
      mutate(_request, _reads, pass) {
        phases.push('mutate');
        if (requiresAnother) pass.requireAnother();
      },
      validate: () => void phases.push('validate'),
    };
    await admit(plugin, {});
    return phases;
  };
  assert.deepEqual(await phasesOf(false), ['mutate', 'validate']);
  assert.deepEqual(await phasesOf(true), ['mutate', 'mutate', 'validate']);
});
