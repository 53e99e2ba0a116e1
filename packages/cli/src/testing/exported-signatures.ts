import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseAst } from 'rolldown/parseAst';
import type { ESTree } from 'rolldown/utils';

/** What a checkout offers to programs, as sentences. A compatible change only adds to `offers`. */
export interface Signatures {
  /** Each import specifier with each name that it exports. */
  readonly names: Set<string>;
  readonly offers: Set<string>;
  /** By object type, the members that a program must supply when it creates such an object. */
  readonly required: Map<string, readonly string[]>;
}

interface Declaration {
  readonly node: ESTree.Node;
  readonly module: SourceModule;
}

/** Describes a part of the subject, under the subject's name plus `suffix`. */
type Visit = (child: ESTree.Node | null | undefined, suffix?: string) => void;
type FunctionNode = Extract<ESTree.Node, { params: unknown }>;
type ObjectNode = ESTree.ClassBody | ESTree.TSInterfaceBody | ESTree.TSTypeLiteral | ESTree.ObjectExpression;

function nameOf(node: ESTree.Node): string {
  if (node.type === 'Identifier') return node.name;
  return node.type === 'Literal' ? String(node.value) : '[computed]';
}

function membersOf(node: ObjectNode) {
  if ('members' in node) return node.members;
  return 'properties' in node ? node.properties : node.body;
}

/** The top-level names of one source file. */
class SourceModule {
  readonly #text: string;
  readonly locals = new Map<string, () => readonly Declaration[]>();
  readonly exports = new Map<string, () => readonly Declaration[]>();

  constructor(path: string, load: (specifier: string) => SourceModule | undefined) {
    this.#text = readFileSync(path, 'utf8');
    const imported = (from: string, name: ESTree.Node) => () => load(from)?.exports.get(nameOf(name))?.() ?? [];
    for (const node of parseAst(this.#text, { lang: 'ts' }).body) {
      if (node.type === 'ImportDeclaration') {
        for (const item of node.specifiers)
          if (item.type === 'ImportSpecifier') this.locals.set(item.local.name, imported(node.source.value, item.imported));
      } else if (node.type === 'ExportAllDeclaration') {
        const prefix = node.exported ? `${nameOf(node.exported)}.` : '';
        for (const [name, find] of load(node.source.value)?.exports ?? []) this.exports.set(prefix + name, find);
      } else if (node.type === 'ExportNamedDeclaration') {
        if (node.declaration) this.#declare(node.declaration, true);
        for (const { local, exported } of node.specifiers)
          this.exports.set(nameOf(exported), node.source ? imported(node.source.value, local) : () => this.find(local));
      } else this.#declare(node, false);
    }
  }

  #declare(statement: ESTree.Node, isExported: boolean): void {
    for (const node of statement.type === 'VariableDeclaration' ? statement.declarations : [statement]) {
      if (!('id' in node) || !node.id) continue;
      const overloads = [...this.find(node.id), { node, module: this }];
      this.locals.set(nameOf(node.id), () => overloads);
      if (isExported) this.exports.set(nameOf(node.id), () => overloads);
    }
  }

  find(name: ESTree.Node): readonly Declaration[] {
    return this.locals.get(nameOf(name))?.() ?? [];
  }

  /** The source of a type, without comments and layout. */
  print({ start, end }: ESTree.Node): string {
    return this.#text.slice(start, end).replace(/\/\*.*?\*\/|\breadonly\b|[,;](?=\s*[})>\]])|\s/gs, '');
  }
}

/** @param entries the source file of each import specifier */
export function exportedSignatures(entries: ReadonlyMap<string, string>): Signatures {
  const modules = new Map<string, SourceModule>();
  const load = (path: string): SourceModule => {
    const resolve = (specifier: string) => {
      const file = specifier.startsWith('.') ? join(dirname(path), specifier.replace(/\.js$/, '.ts')) : entries.get(specifier);
      // The generated types are those of Kubernetes, and are not in the history.
      return file === undefined || specifier.includes('/generated/') ? undefined : load(file);
    };
    const module = modules.get(path) ?? new SourceModule(path, resolve);
    modules.set(path, module);
    return module;
  };
  const signatures: Signatures = { names: new Set(), offers: new Set(), required: new Map() };
  // An internal entry counts only where a public one refers to it.
  const publicEntries = [...entries].filter(([specifier]) => !specifier.includes('/internal/'));
  for (const [specifier, path] of publicEntries)
    for (const [name, find] of load(path).exports) {
      signatures.names.add(`${specifier} ${name}`);
      signatures.offers.add(`${specifier} ${name} exists`);
      for (const declaration of find()) describe(`${specifier} ${name}`, declaration, signatures);
    }
  return signatures;
}

/**
 * Names a member `a.b`, the first argument `a(1)`, and a result `a()`.
 * @param expanded the named types on the way here
 */
function describe(subject: string, { node, module }: Declaration, out: Signatures, expanded = 0): void {
  const visit: Visit = (child, suffix = '') => {
    if (child) describe(subject + suffix, { node: child, module }, out, expanded);
  };
  const follow = (name: ESTree.Node, depth: number) => {
    for (const declaration of module.find(name)) describe(subject, declaration, out, depth);
  };

  if ('params' in node && node.type !== 'TSTypeParameterDeclaration' && node.type !== 'TSTypeParameterInstantiation') {
    describeFunction(subject, node, out, visit);
    return;
  }

  switch (node.type) {
    case 'VariableDeclarator':
      visit(typeOf(node.id) ?? node.init);
      break;
    case 'Identifier':
      follow(node, expanded);
      break;
    case 'TSAsExpression':
    case 'TSSatisfiesExpression':
      visit(node.expression);
      break;
    case 'ClassDeclaration':
      visit(node.superClass);
      visit(node.body);
      break;
    case 'TSInterfaceDeclaration':
      for (const parent of node.extends) visit(parent.expression);
      visit(node.body);
      break;
    case 'ClassBody':
    case 'TSInterfaceBody':
    case 'TSTypeLiteral':
    case 'ObjectExpression':
      describeMembers(subject, node, out, visit);
      break;
    case 'TSUnionType':
    case 'TSIntersectionType':
      for (const type of node.types) visit(type);
      if (node.type === 'TSUnionType' && node.types.every(({ type }) => type !== 'TSUndefinedKeyword'))
        out.required.delete(subject);
      break;
    case 'TSTypeAnnotation':
    case 'TSTypeAliasDeclaration':
    case 'TSParenthesizedType':
    case 'TSTypeOperator':
      visit(node.typeAnnotation);
      break;
    case 'TSArrayType':
      visit(node.elementType, '[]');
      break;
    case 'TSTypeReference': {
      const [target] = module.find(node.typeName);
      // Only one level is expanded, which also ends recursive types. Exported types have their own sentences.
      if (expanded === 0 && target !== undefined && target.node.type !== 'ClassDeclaration') follow(node.typeName, 1);
      else out.offers.add(`${subject} is ${module.print(node.typeName)}`);
      for (const [index, type] of (node.typeArguments?.params ?? []).entries()) visit(type, `<${index + 1}>`);
      break;
    }
    default:
      if (node.type.startsWith('TS') && node.type !== 'TSVoidKeyword') out.offers.add(`${subject} is ${module.print(node)}`);
  }
}

function describeFunction(subject: string, node: FunctionNode, out: Signatures, visit: Visit): void {
  const least = node.params.findLastIndex(isRequired) + 1;
  for (let count = least; count <= node.params.length; count++) out.offers.add(`${subject} takes ${count} arguments`);
  for (const [index, parameter] of node.params.entries()) visit(typeOf(parameter), `(${index + 1})`);
  if ('returnType' in node) visit(node.returnType, '()');
}

function describeMembers(subject: string, node: ObjectNode, out: Signatures, visit: Visit): void {
  const required = [...(out.required.get(subject) ?? [])];
  for (const member of membersOf(node)) {
    if (member.type === 'SpreadElement') visit(member.argument);
    if (!('key' in member) || member.key.type === 'PrivateIdentifier') continue;
    const suffix = `.${nameOf(member.key)}`;
    out.offers.add(`${subject}${suffix} exists`);
    if (isRequired(member)) required.push(suffix);
    visit(typeOf(member) ?? ('value' in member ? member.value : member), suffix);
  }
  if (node.type.startsWith('TS')) out.required.set(subject, required);
}

function isRequired(node: ESTree.Node): boolean {
  return node.type !== 'AssignmentPattern' && node.type !== 'RestElement' && !('optional' in node && node.optional);
}

function typeOf(node: ESTree.Node): ESTree.Node | null | undefined {
  if (node.type === 'AssignmentPattern') return typeOf(node.left);
  return 'typeAnnotation' in node ? node.typeAnnotation : undefined;
}

/** What `current` no longer offers, and what its functions newly require of their arguments. */
export function brokenSignatures(released: Signatures, current: Signatures): string[] {
  const broken = [...released.offers].filter((offer) => !current.offers.has(offer));
  for (const [subject, before] of released.required) {
    const isArgument = subject.match(/\(\d+\)/g)?.length === 1;
    for (const member of isArgument ? (current.required.get(subject) ?? []) : [])
      if (!before.includes(member)) broken.push(`${subject}${member} may be omitted`);
  }
  return broken;
}

export function addedNames(released: Signatures, current: Signatures): string[] {
  return [...current.names].filter((name) => !released.names.has(name));
}
