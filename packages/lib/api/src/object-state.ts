interface WithConditions {
  readonly status?: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}

/** Whether the Ready condition of a Node or a pod is True. */
export function isReady(object: WithConditions | undefined): boolean {
  return object?.status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';
}

export function podIsTerminal({ status }: { readonly status?: { readonly phase?: string } }): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}
