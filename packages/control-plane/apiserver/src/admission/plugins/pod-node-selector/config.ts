import type { ConfigNode } from '@flotilla/config';

export type Labels = ReadonlyMap<string, string>;

/** The labels that pods may select, by namespace. The key `clusterDefaultNodeSelector` holds the default selector. */
export type NodeSelectorConfig = ReadonlyMap<string, Labels>;

/**
 * Parses labels such as `a=b, c=d`.
 * @returns undefined if the text is malformed
 */
export function parseLabels(text: string): Labels | undefined {
  const pairs = text.trim() === '' ? [] : text.split(',').map((pair) => /^([\w./-]+)\s*=\s*([\w.-]*)$/.exec(pair.trim()));
  return pairs.includes(null) ? undefined : new Map(pairs.map((pair) => [pair?.[1] ?? '', pair?.[2] ?? '']));
}

/** @throws ConfigError */
export function readNodeSelectorConfig(settings: ConfigNode): NodeSelectorConfig {
  const selectors = settings.node('podNodeSelectorPluginConfig');
  if (selectors === undefined) throw settings.problem('podNodeSelectorPluginConfig: Required value');
  return new Map(
    selectors.names().map((name) => {
      const labels = parseLabels(selectors.text(name) ?? '');
      if (labels === undefined) throw selectors.problem(`${name}: want labels such as a=b,c=d`);
      return [name, labels];
    }),
  );
}
