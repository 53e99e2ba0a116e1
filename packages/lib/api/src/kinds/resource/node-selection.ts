import { type FieldError, invalid, required } from '../../errors/field-error.js';
import type { Device, ResourceSliceSpec } from '../../generated/types.js';
import type { Draft } from '../../objects.js';
import { validateNodeSelector } from '../../pods/validate-scheduling.js';
import { problemsOf } from '../../validation/check.js';
import { dns1123SubdomainProblems } from '../../validation/names.js';

/** The fields that select the nodes with access to the devices of a ResourceSlice, or to a single device. */
type Selection = Pick<Draft<ResourceSliceSpec>, 'nodeName' | 'nodeSelector' | 'allNodes' | 'perDeviceNodeSelection'>;

const alternatives = ['nodeName', 'nodeSelector', 'allNodes', 'perDeviceNodeSelection'] as const;

export function validateSliceNodes(spec: Selection, at: string): FieldError[] {
  const errors = validateEach(spec, at, 'must be either unset or set to a non-empty string');
  const terms = spec.nodeSelector?.nodeSelectorTerms ?? [];
  if (spec.nodeSelector !== undefined && terms.length !== 1) {
    errors.push(invalid(`${at}.nodeSelector.nodeSelectorTerms`, terms, 'must have exactly one node selector term'));
  }
  const rule = 'exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required';
  return [...errors, ...requireOne(spec, at, rule, `${rule}, but multiple fields are set`)];
}

/**
 * Validates a device's `nodeName`, `nodeSelector` and `allNodes`.
 * @param perDevice the ResourceSlice's `perDeviceNodeSelection`
 */
export function validateDeviceNodes(device: Draft<Device>, perDevice: boolean, at: string): FieldError[] {
  const condition = '`perDeviceNodeSelection` is set to true in the ResourceSlice spec';
  if (perDevice) {
    const rule = `exactly one of \`nodeName\`, \`nodeSelector\`, or \`allNodes\` is required when ${condition}`;
    return [...validateEach(device, at, 'must not be empty'), ...requireOne(device, at, rule, rule)];
  }
  if ((device.nodeName ?? device.nodeSelector ?? device.allNodes) === undefined) return [];
  return [invalid(at, null, `\`nodeName\`, \`nodeSelector\` and \`allNodes\` can only be set if ${condition}`)];
}

function validateEach(selection: Selection, at: string, emptyName: string): FieldError[] {
  const { nodeName, nodeSelector } = selection;
  const nameProblems = nodeName === '' ? [emptyName] : dns1123SubdomainProblems(nodeName ?? '');
  return [
    ...(nodeName === undefined ? [] : problemsOf(`${at}.nodeName`, nodeName, nameProblems)),
    ...(nodeSelector === undefined ? [] : validateNodeSelector(nodeSelector, `${at}.nodeSelector`)),
    ...alternatives
      .filter((name) => selection[name] === false)
      .map((name) => invalid(`${at}.${name}`, false, 'must be either unset or set to true')),
  ];
}

function requireOne(selection: Selection, at: string, ifNone: string, ifSeveral: string): FieldError[] {
  const chosen = alternatives.filter((name) => selection[name]).map((name) => `\`${name}\``);
  if (chosen.length === 0) return [required(at, ifNone)];
  return chosen.length === 1 ? [] : [invalid(at, `{${chosen.join(', ')}}`, ifSeveral)];
}
