import { type CelType, celTypes, isDyn, listOf, mapOf, opaqueType, typeOf, typeText } from './types.js';

/** The bindings of type parameters during type checking. */
export class Substitution {
  #bound = new Map<string, CelType>();
  #fresh = 0;

  /** Returns copies of the types with fresh type parameters. */
  instantiate(types: readonly CelType[]): readonly CelType[] {
    const suffix = `#${this.#fresh++}`;
    return types.map((type) => renamed(type, suffix));
  }

  newParameter(): CelType {
    return { kind: 'param', name: `_#${this.#fresh++}` };
  }

  /**
   * Unifies the types pairwise and returns whether they are assignable. On failure, no new bindings
   * are kept.
   */
  assign(left: readonly CelType[], right: readonly CelType[]): boolean {
    const before = new Map(this.#bound);
    if (left.length === right.length && left.every((type, i) => this.#assignable(type, right[i] ?? celTypes.error))) return true;
    this.#bound = before;
    return false;
  }

  /**
   * Replaces every bound parameter in `type`.
   * @param unbound the replacement for unbound parameters, which are otherwise kept
   */
  resolve(type: CelType, unbound?: CelType): CelType {
    if (type.kind === 'param') {
      const bound = this.#bound.get(type.name);
      return bound === undefined ? (unbound ?? type) : this.resolve(bound, unbound);
    }
    return mapParameters(type, (inner) => this.resolve(inner, unbound));
  }

  /** Returns the more general of two types, or undefined if they are not assignable. */
  join(a: CelType, b: CelType): CelType | undefined {
    return this.assign([a], [b]) ? mostGeneral(a, b) : undefined;
  }

  #assignable(left: CelType, right: CelType): boolean {
    if (right.kind === 'param') {
      const known = this.#bound.has(right.name);
      if (this.#bind(right.name, left)) return true;
      if (known) return false;
    }
    if (left.kind === 'param') return this.#bind(left.name, right);
    if (isDyn(left) || isDyn(right)) return true;
    if (isNull(left)) return acceptsNull(right);
    if (isNull(right)) return acceptsNull(left);
    if (left.kind !== right.kind) return false;
    if (left.kind === 'type') return true;
    if ('name' in left && 'name' in right && left.name !== right.name) return false;
    const own = parametersOf(left);
    const other = parametersOf(right);
    return own.length === other.length && own.every((type, i) => this.#assignable(type, other[i] ?? celTypes.error));
  }

  /** Tries to bind the parameter to `type`. If it is already bound, keeps the more general type. */
  #bind(name: string, type: CelType): boolean {
    if (type.kind === 'param' && type.name === name) return true;
    const bound = this.#bound.get(name);
    if (bound === undefined) {
      if (this.#containsParameter(type, name)) return false;
      this.#bound.set(name, type);
      return true;
    }
    if (typeText(type) === typeText(bound)) return true;
    if (!this.#assignable(type, bound)) return false;
    const general = mostGeneral(type, bound);
    if (!this.#containsParameter(general, name)) this.#bound.set(name, general);
    return true;
  }

  #containsParameter(type: CelType, name: string): boolean {
    if (type.kind !== 'param') return parametersOf(type).some((inner) => this.#containsParameter(inner, name));
    const bound = this.#bound.get(type.name);
    return type.name === name || (bound !== undefined && this.#containsParameter(bound, name));
  }
}

function mostGeneral(a: CelType, b: CelType): CelType {
  return isAtLeastAsGeneral(a, b) ? a : b;
}

/** Whether `a` is equal to or more general than `b`. */
function isAtLeastAsGeneral(a: CelType, b: CelType): boolean {
  if (isAny(a)) return true;
  if (isAny(b) || a.kind !== b.kind) return false;
  const own = parametersOf(a);
  const other = parametersOf(b);
  if (own.length === 0 || a.kind === 'type') return a.kind === 'type' || typeText(a) === typeText(b);
  if ('name' in a && 'name' in b && a.name !== b.name) return false;
  return own.length === other.length && own.every((type, i) => isAtLeastAsGeneral(type, other[i] ?? celTypes.error));
}

function isAny(type: CelType): boolean {
  return type.kind === 'param' || (type.kind === 'primitive' && type.name === 'dyn');
}

function isNull(type: CelType): boolean {
  return type.kind === 'primitive' && type.name === 'null';
}

function acceptsNull(type: CelType): boolean {
  if (type.kind === 'primitive') return type.name === 'null' || type.name === 'timestamp' || type.name === 'duration';
  return type.kind === 'object' || type.kind === 'opaque';
}

function parametersOf(type: CelType): readonly CelType[] {
  switch (type.kind) {
    case 'list':
      return [type.element];
    case 'map':
      return [type.key, type.value];
    case 'opaque':
      return type.parameters;
    case 'type':
      return [type.of];
    default:
      return [];
  }
}

function mapParameters(type: CelType, change: (inner: CelType) => CelType): CelType {
  switch (type.kind) {
    case 'list':
      return listOf(change(type.element), type.identity);
    case 'map':
      return mapOf(change(type.key), change(type.value));
    case 'opaque':
      return type.parameters.length === 0 ? type : opaqueType(type.name, type.parameters.map(change));
    case 'type':
      return typeOf(change(type.of));
    default:
      return type;
  }
}

function renamed(type: CelType, suffix: string): CelType {
  return type.kind === 'param'
    ? { kind: 'param', name: type.name + suffix }
    : mapParameters(type, (inner) => renamed(inner, suffix));
}
