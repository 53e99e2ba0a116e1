import { type LevelVersion, levelVersionText } from '@flotilla/api';
import { type Metrics, versionInfo } from '@flotilla/process';
import { Counter } from 'prom-client';

interface Request {
  readonly operation: string;
  readonly subresource: string;
  readonly definition: { readonly storagePath: string };
}

export interface PodSecurityMetrics {
  /** As in Kubernetes, the modes `audit` and `warn` record only violations. */
  evaluated(request: Request, mode: 'enforce' | 'audit' | 'warn', policy: LevelVersion, decision: 'allow' | 'deny'): void;
  exempted(request: Request): void;
  /** @param isFatal false if a namespace's invalid labels were replaced with fallback values */
  failed(request: Request, isFatal: boolean): void;
}

export function podSecurityMetrics(registry: Metrics['registry']): PodSecurityMetrics {
  const counter = (name: string, help: string, ...labels: string[]) =>
    new Counter({
      name: `pod_security_${name}_total`,
      help,
      labelNames: [...labels, 'request_operation', 'resource', 'subresource'],
      registers: [registry],
    });
  const evaluations = counter(
    'evaluations',
    'Evaluations of Pod Security policies.',
    'decision',
    'mode',
    'policy_level',
    'policy_version',
  );
  const exemptions = counter('exemptions', 'Requests that were exempt from Pod Security.');
  const errors = counter('errors', 'Errors that prevented a normal Pod Security evaluation.', 'fatal');
  return {
    evaluated: (request, mode, policy, decision) =>
      evaluations.inc({ decision, mode, policy_level: policy.level, policy_version: versionLabel(policy), ...labelsOf(request) }),
    exempted: (request) => exemptions.inc(labelsOf(request)),
    failed: (request, isFatal) => errors.inc({ fatal: String(isFatal), ...labelsOf(request) }),
  };
}

function labelsOf({ operation, definition, subresource }: Request) {
  return {
    request_operation: operation.toLowerCase(),
    resource: definition.storagePath === 'pods' ? 'pod' : 'controller',
    subresource,
  };
}

/** Users choose the version, so all later ones share a series. */
function versionLabel(policy: LevelVersion): string {
  const [, version = ''] = levelVersionText(policy).split(':');
  if (policy.level === 'privileged') return 'latest';
  return Number(version.slice('v1.'.length)) > Number(versionInfo.minor) ? 'future' : version;
}
