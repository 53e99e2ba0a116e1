const denial =
  /\S+(?: "[^"]*")? is forbidden: User "[^"]*" cannot (\w+) resource ("[^"]*") in API group "[^"]*" (?:in the namespace "([^"]*)"|at the cluster scope)(?:: )?/;

/** Rewrites the API server's denial of a request. Other messages stay as they are. */
export function forbiddenText(message: string): string {
  const rewritten = message.replace(denial, (_, verb: string, resource: string, namespace: string | undefined) => {
    const place = namespace === undefined ? 'across the cluster' : `in namespace ${namespace}`;
    return `Your account cannot ${verb} resource ${resource} ${place}. An administrator can grant you that. `;
  });
  return rewritten.trimEnd();
}
