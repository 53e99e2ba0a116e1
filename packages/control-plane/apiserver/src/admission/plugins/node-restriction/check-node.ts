import {
  type Draft,
  equalJson,
  isMachineId,
  machineIdAnnotation,
  mayKubeletSetLabel,
  type Node,
  nodeOwner,
  operationAnnotations,
  registrationOf,
} from '@flotilla/api';
import type { AdmissionRequest } from '../../admission.js';
import { admissionDenied } from '../rejection.js';

export function checkNode(request: AdmissionRequest, node: string): void {
  const { operation } = request;
  const name = request.name || (request.object?.metadata?.name ?? '');
  const shown = `node ${JSON.stringify(node)}`;
  if (name !== node) throw admissionDenied(request, `${shown} is not allowed to modify node ${JSON.stringify(name)}`);
  if (operation === 'DELETE') return;
  // The cast is safe, because this check runs only for Node requests.
  const now = request.object as Draft<Node>;
  const old = request.old as Node | undefined;
  recordMachine(request.user.uid, now, old);
  checkConfigSource(request, shown, now, old);
  if (old !== undefined && !equalJson(now.spec?.taints ?? [], old.spec?.taints ?? [])) {
    throw admissionDenied(request, `${shown} is not allowed to modify taints`);
  }
  if (old !== undefined && !equalJson(now.metadata?.ownerReferences ?? [], old.metadata.ownerReferences ?? [])) {
    throw admissionDenied(request, `${shown} is not allowed to modify ownerReferences`);
  }
  const forbidden = changedLabels(now.metadata?.labels ?? {}, old?.metadata.labels ?? {}).filter(
    (label) => !mayKubeletSetLabel(label),
  );
  if (forbidden.length === 0) return;
  const labels = forbidden.sort().join(', ');
  if (old === undefined) throw admissionDenied(request, `${shown} is not allowed to set the following labels: ${labels}`);
  throw admissionDenied(request, `is not allowed to modify labels: ${labels}`);
}

/** Binds a Node to the machine that registers it, or that takes it over after the restore of a snapshot. */
function recordMachine(uid: string, now: Draft<Node>, old: Node | undefined): void {
  if (!isMachineId(uid)) return;
  // The authorizer has checked the date of the ID against the clock.
  if (old !== undefined && nodeOwner(registrationOf(old), uid, Number.POSITIVE_INFINITY) !== 'predecessor') return;
  // An order to stop for good was meant for the earlier machine.
  const { [operationAnnotations.retired]: _, ...annotations } = now.metadata?.annotations ?? {};
  now.metadata = { ...now.metadata, annotations: { ...annotations, [machineIdAnnotation]: uid } };
}

/** A node may read the ConfigMap in its `configSource`, so it must not set that field itself. */
function checkConfigSource(request: AdmissionRequest, shown: string, now: Draft<Node>, old: Node | undefined): void {
  const source = now.spec?.configSource;
  if (source === undefined || equalJson(source, old?.spec?.configSource)) return;
  if (old === undefined) throw admissionDenied(request, `${shown} is not allowed to create pods with a non-nil configSource`);
  throw admissionDenied(request, `${shown} is not allowed to update configSource to a new non-nil configSource`);
}

type Labels = Readonly<Record<string, string | undefined>>;

function changedLabels(now: Labels, before: Labels): string[] {
  return [...new Set([...Object.keys(now), ...Object.keys(before)])].filter((key) => now[key] !== before[key]);
}
