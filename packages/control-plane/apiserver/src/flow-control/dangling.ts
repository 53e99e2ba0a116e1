import {
  type Definition,
  type FlowSchema,
  type FlowSchemaCondition,
  type KubernetesObject,
  kinds,
  timeText,
} from '@flotilla/api';
import { type StatusWriterContext, writeStatus } from '../requests/write-status.js';

const definition = kinds.flowSchemas as unknown as Definition; // widens the FlowSchema definition to the generic type
const fieldManager = 'api-priority-and-fairness-config-consumer-v1';

/**
 * Maintains each FlowSchema's `Dangling` condition, which reports a missing priority level
 * (`MISSINGPL` in kubectl). With several API servers, the first write wins.
 */
export class DanglingConditions {
  readonly #context: StatusWriterContext;
  readonly #levels: ReadonlyMap<string, unknown>;
  /** The pending status updates, keyed by the FlowSchema's name, its resourceVersion and the condition's message. */
  readonly #writing = new Set<string>();

  /** @param levels a live view of the priority levels, by name */
  constructor(context: StatusWriterContext, levels: ReadonlyMap<string, unknown>) {
    this.#context = context;
    this.#levels = levels;
  }

  sync(schemas: Iterable<FlowSchema>): void {
    for (const schema of schemas) {
      const condition = this.#wanted(schema);
      const present = schema.status?.conditions?.find(({ type }) => type === condition.type);
      if (present?.status === condition.status && present?.message === condition.message) continue;
      this.#write(schema, condition);
    }
  }

  #write(schema: FlowSchema, condition: FlowSchemaCondition): void {
    const { name, resourceVersion } = schema.metadata ?? {};
    const id = `${name} ${resourceVersion} ${condition.message}`;
    if (this.#writing.has(id)) return;
    this.#writing.add(id);
    // Writes run concurrently, because one that keeps failing is retried indefinitely.
    const written = writeStatus(this.#context, definition, fieldManager, () => withCondition(schema, condition));
    void written.then(() => this.#writing.delete(id));
  }

  #wanted({ spec }: FlowSchema): FlowSchemaCondition {
    const name = spec?.priorityLevelConfiguration.name ?? '';
    const exists = this.#levels.has(name);
    const what = `This FlowSchema references the PriorityLevelConfiguration object named ${JSON.stringify(name)}`;
    return {
      type: 'Dangling',
      status: exists ? 'False' : 'True',
      reason: exists ? 'Found' : 'NotFound',
      message: `${what} ${exists ? 'and it exists' : 'but there is no such object'}`,
      lastTransitionTime: timeText(this.#context.clock.wallMs()),
    };
  }
}

function withCondition(schema: FlowSchema, condition: FlowSchemaCondition): KubernetesObject {
  const others = (schema.status?.conditions ?? []).filter(({ type }) => type !== condition.type);
  const status = { ...schema.status, conditions: [...others, condition] };
  // The cast is safe, because a stored FlowSchema always has complete metadata.
  return { ...schema, metadata: schema.metadata ?? {}, status } as KubernetesObject;
}
