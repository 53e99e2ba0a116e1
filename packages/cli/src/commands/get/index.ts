import { jsonText, type PartialObjectMetadata, type Table } from '@flotilla/api';
import { type ApiClient, resourcePath, type ServedResource } from '@flotilla/client';
import { openCluster } from '@flotilla/cluster';
import { stringifyYaml } from '@flotilla/yaml';
import { Option } from 'commander';
import { displayName, findResources } from '../../resources.js';
import { renderColumns } from '../columns.js';
import { defineCommand } from '../command.js';
import { addKubeconfigFlag, type KubeconfigFlags } from '../kubeconfig-flag.js';

const tableAccept = 'application/json;as=Table;v=v1;g=meta.k8s.io,application/json';

type Flags = KubeconfigFlags & {
  readonly namespace?: string;
  readonly allNamespaces: boolean;
  readonly selector?: string;
  readonly output?: 'wide' | 'json' | 'yaml';
};

export const get = defineCommand<Flags>({
  name: 'get',
  arguments: '<kinds> [name]',
  description: 'Show objects: flotilla get pods -A -o wide',
  options(command) {
    addKubeconfigFlag(command);
    command
      .option('-n, --namespace <name>', "namespace (default: the context's)")
      .option('-A, --all-namespaces', 'list objects in all namespaces', false)
      .option('-l, --selector <labels>', 'label selector')
      .addOption(new Option('-o, --output <format>', 'output format').choices(['wide', 'json', 'yaml']));
  },
  async run([kinds = '', name], options) {
    const client = await openCluster(options);
    try {
      const resources = await findResources(client, kinds);
      const texts: string[] = [];
      for (const resource of resources) {
        const text = await show(client, resource, name, options, resources.length > 1);
        if (text !== '') texts.push(text);
      }
      if (texts.length > 0) console.log(texts.join(options.output === 'yaml' ? '\n---\n' : '\n\n'));
      else
        console.error(
          options.allNamespaces ? 'No resources found' : `No resources found in ${namespaceOf(client, options)} namespace.`,
        );
      return 0;
    } finally {
      await client.close();
    }
  },
});

function namespaceOf(client: ApiClient, options: Flags): string {
  return options.namespace ?? client.defaultNamespace;
}

async function show(
  client: ApiClient,
  resource: ServedResource,
  name: string | undefined,
  options: Flags,
  several: boolean,
): Promise<string> {
  const path = resourcePath(resource, options.allNamespaces ? undefined : namespaceOf(client, options), name);
  const query = { labelSelector: options.selector };
  if (options.output === 'json' || options.output === 'yaml') {
    const value = await client.request<object>({ method: 'GET', path, query });
    return options.output === 'json' ? jsonText(value, 4) : stringifyYaml(value).replace(/\n$/, '');
  }
  const table = await client.request<Table>({ method: 'GET', path, query, headers: { accept: tableAccept } });
  return renderTable(table, resource, options, several);
}

function renderTable(table: Table, resource: ServedResource, options: Flags, several: boolean): string {
  const columns = (table.columnDefinitions ?? [])
    .map((column, index) => ({ ...column, index }))
    .filter((column) => column.priority === 0 || options.output === 'wide');
  const prefix = several ? `${displayName(resource)}/` : '';
  const rows = table.rows.map((row) => {
    const cells: Record<string, string> = {};
    if (options.allNamespaces && resource.namespaced)
      cells['NAMESPACE'] = (row.object as PartialObjectMetadata).metadata.namespace ?? '';
    for (const column of columns) {
      cells[column.name.toUpperCase()] = `${column.name === 'Name' ? prefix : ''}${String(row.cells[column.index] ?? '<none>')}`;
    }
    return cells;
  });
  return rows.length === 0 ? '' : renderColumns(rows);
}
