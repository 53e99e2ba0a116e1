import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { apiVersionOf, definitions } from '@flotilla/api';
import {
  allPlugins,
  defaultPluginNames,
  inactivePluginNames,
  type PluginOptions,
  unsupportedPluginNames,
} from '@flotilla/apiserver/internal/admission/plugins/plugins.js';
import { reviews } from '@flotilla/apiserver/internal/auth/reviews/reviews.js';
import { daemon as apiserver } from '@flotilla/apiserver/main';
import { ManualClock, seededRandom, silentLogger } from '@flotilla/base';
import { daemon as cloudControllerManager } from '@flotilla/cloud-controller-manager/main';
import { cloudControllers } from '@flotilla/cloud-provider';
import { absentByReason, controllers } from '@flotilla/controller-manager/controllers';
import { daemon as controllerManager } from '@flotilla/controller-manager/main';
import { daemon as kubelet } from '@flotilla/kubelet/main';
import { type Daemon, daemonCommand, kubernetesRelease } from '@flotilla/process';
import { daemon as proxy } from '@flotilla/proxy/main';
import { daemon as scheduler } from '@flotilla/scheduler/main';
import { supportedPluginArgs } from '@flotilla/scheduler/plugin-args';
import { defaultProfile, type ProfileDeps } from '@flotilla/scheduling';
import { daemon as store } from '@flotilla/store/main';

const page = new URL('../support.md', import.meta.url);
const regenerate = 'UPDATE_GOLDEN=1 scripts/test packages/docs';

const code = (names: Iterable<string>) => [...names].map((name) => `\`${name}\``).join(', ');
const table = (head: readonly string[], rows: readonly (readonly string[])[]) =>
  [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');

function resources(): string {
  const all = [...definitions, ...reviews.map((review) => ({ ...review, subresources: [] }))];
  const rows = [...new Set(all.map(apiVersionOf))].sort().map((apiVersion) => {
    const kinds = all
      .filter((one) => apiVersionOf(one) === apiVersion)
      .map(({ kind, subresources }) =>
        subresources.length === 0 ? kind : `${kind} (${code(subresources.map(({ name }) => name).sort())})`,
      );
    return [code([apiVersion]), kinds.sort().join(', ')];
  });
  return table(['API version', 'Kinds, with their subresources'], rows);
}

function admission(): string {
  // The cast is safe, because the admission plugins are only constructed here and do not use the omitted options.
  const options = { clock: new ManualClock(), random: seededRandom(1), log: silentLogger } as unknown as PluginOptions;
  const names = allPlugins(options).map(({ name }) => name);
  return table(
    ['Status', 'Plugins'],
    [
      ['On by default, in this order', code(names.filter((name) => defaultPluginNames.has(name)))],
      ['Off by default', code(names.filter((name) => !defaultPluginNames.has(name)))],
      ['Accepted; without effect, as in Kubernetes with its default feature gates', code(inactivePluginNames)],
      ['Not implemented; enabling one is an error', code(unsupportedPluginNames)],
    ],
  );
}

function controllerTable(): string {
  const rows = [
    ...controllers.map(({ name, alias, offByDefault }) => [
      code([name]),
      code(alias ? [alias] : []),
      `controller-manager${offByDefault ? ', off by default' : ''}`,
    ]),
    ...cloudControllers.map(({ names: [name, alias] }) => [code([name]), code([alias]), 'cloud-controller-manager']),
  ];
  return table(['Name', 'Alias', 'Runs in'], rows.sort());
}

function schedulerPlugins(): string {
  const points = [
    'preEnqueue',
    'preFilter',
    'filter',
    'postFilter',
    'preScore',
    'score',
    'reserve',
    'permit',
    'preBind',
    'bind',
    'postBind',
  ] as const;
  const rows = defaultProfile({} as ProfileDeps, { fits: () => false }).map(({ plugin, weight }) => [
    plugin.name,
    points.filter((point) => plugin[point] !== undefined).join(', '),
    weight > 0 ? String(weight) : '',
    code(supportedPluginArgs.filter((arg) => arg.startsWith(`${plugin.name}.`)).map((arg) => arg.slice(plugin.name.length + 1))),
  ]);
  return table(['Plugin', 'Extension points', 'Weight', 'Arguments in `pluginConfig`'], rows);
}

/**
 * Renders the table of a daemon's ignored and rejected flags. As in `addFlagTable`, a flag that the daemon
 * declares counts as implemented; otherwise the first rule that names it applies.
 */
function flags(daemon: Daemon): string {
  const outcomes = new Map(daemonCommand({ ...daemon, flagTable: [] }).options.map((option) => [option.name(), 'implemented']));
  for (const { outcome, flags: names } of daemon.flagTable ?? [])
    for (const name of names.keys()) if (!outcomes.has(name)) outcomes.set(name, outcome);
  const named = (wanted: string) =>
    code([...outcomes].flatMap(([name, outcome]) => (outcome === wanted ? [`--${name}`] : [])).sort());
  const rows = [
    ['Ignored, with a warning', named('ignored')],
    ['Rejected', named('rejected')],
  ];
  return `### flotilla ${daemon.name}\n\n${table(['Outcome', 'Flags'], rows)}`;
}

function supportPage(): string {
  return `<!-- Generated from the code's own lists. To regenerate: ${regenerate} -->
# Supported APIs, controllers, plugins and flags

See also the [differences from Kubernetes](differences.md).

## API resources

The API server has these kinds built in, and serves custom resources and aggregated APIs.

${resources()}

## Admission plugins

\`--enable-admission-plugins\` and \`--disable-admission-plugins\` take these names. Unlike in Kubernetes, \`NodeRestriction\` is on by default.

${admission()}

## Controllers

\`--controllers\` takes a name or its alias from before Kubernetes 1.28.

${controllerTable()}

The controller manager also accepts these names. Enabling one logs a warning.

${table(
  ['Why it does not run', 'Names and aliases'],
  Object.entries(absentByReason).map(([reason, names]) => [reason, code(names)]),
)}

## Scheduler plugins

The default profile has all of them, in this order. Other plugins and arguments are rejected.

${schedulerPlugins()}

## Unsupported flags

These flags of Kubernetes ${kubernetesRelease.series} and etcd are [ignored or rejected](flags.md). \`flotilla DAEMON --help\` lists the implemented flags, and gives for each flag below
the reason and the values that are accepted because they describe what the daemon does anyway.

${[store, apiserver, controllerManager, cloudControllerManager, scheduler, kubelet, proxy].map(flags).join('\n\n')}
`;
}

test('the generated tables in support.md are up to date', () => {
  const text = supportPage();
  if (process.env['UPDATE_GOLDEN'] === '1') writeFileSync(page, text);
  assert.equal(readFileSync(page, 'utf8'), text, `packages/docs/support.md is out of date; run: ${regenerate}`);
});
