import assert from 'node:assert/strict';

/**
 * Tries `run`, `exec` and `logs -f` on the Compose project `shop`, as a user with `edit` in its namespace.
 * @param sh runs a script on a workstation whose `flotilla` has an administrator's kubeconfig
 * @param logging a service that has printed a line
 */
export async function assertDailyCommands(sh: (script: string) => Promise<string>, logging: string): Promise<void> {
  await sh('flotilla user create ann --role edit --namespace shop 2>/dev/null >../ann.kubeconfig');
  const asAnn = (script: string) => sh(`export KUBECONFIG=$PWD/../ann.kubeconfig; ${script}`);

  for (const verb of ['run', 'exec']) {
    const printed = await asAnn(`echo input | flotilla ${verb} deployment/web -- sh -c 'cat; exit 7' 2>/dev/null || echo $?`);
    assert.equal(printed, 'input\n7\n', verb);
  }
  assert.doesNotMatch(await asAnn('flotilla get pods'), /-run-/);
  assert.match(await asAnn(`timeout 10 flotilla logs -f deployment/${logging} 2>/dev/null || true`), /\S/);
}
