import type { Definition } from '@flotilla/api';
import type { Ask } from '@flotilla/apiserver/internal/testing/ask.js';
import type { HttpsRequest, Reply } from '@flotilla/apiserver/internal/testing/https-call.js';
import type { Servers } from '../comparison.js';
import { type Difference, differencesOf, withoutOwnWords } from '../differences.js';

type Json = Record<string, unknown>;

/** What is done with one object: it is created, shown, replaced, told its status, and deleted. */
export interface ObjectLife {
  readonly definition: Definition;
  /** Another one at each call, where the kind allows it. */
  readonly newName: () => string;
  readonly created: Json;
  readonly replaced: Json;
}

export interface Disagreement extends Difference {
  readonly step: string;
}

/** Its name, the path, and the request. */
type Step = readonly [string, string, Omit<HttpsRequest, 'tls'>];

const asTable = { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' };
const namespace = 'compared';

/**
 * @param last the only step that is of interest: what it does not need is left out
 * @returns everything that the servers answer differently, until they no longer agree whether a request is good; nothing is left of the object
 */
export async function compareLife(servers: Servers, life: ObjectLife, last?: string): Promise<Disagreement[]> {
  const { definition, created, replaced } = life;
  const name = life.newName();
  const { group, version, kind, plural, namespaced } = definition;
  const resource = `${group === '' ? '/api' : `/apis/${group}`}/${version}${namespaced ? `/namespaces/${namespace}` : ''}/${plural}`;
  const one = `${resource}/${name}`;
  const apiVersion = group === '' ? version : `${group}/${version}`;
  const whole = (object: Json) => ({ apiVersion, kind, ...object, metadata: { ...(object['metadata'] as Json), name } });
  const hasStatus = definition.subresources.some(({ name: sub }) => sub === 'status');
  const steps: readonly Step[] = [
    ['create', resource, { method: 'POST', body: whole(created) }],
    ['table', one, { headers: asTable }],
    ['replace', one, { method: 'PUT', body: whole(replaced) }],
    ...(hasStatus ? [['status', `${one}/status`, { method: 'PUT', body: whole(replaced) }] satisfies Step] : []),
    ['delete', one, { method: 'DELETE', body: { gracePeriodSeconds: 0 } }],
  ];
  const wanted = last === undefined ? steps : steps.filter(([step]) => step === last || (step !== 'table' && step !== 'delete'));
  const disagreements: Disagreement[] = [];
  try {
    for (const [step, path, request] of wanted) {
      const [ours, theirs] = await Promise.all([servers.ours(path, request), servers.theirs(path, request)]);
      disagreements.push(...compareReplies(ours, theirs).map((difference) => ({ step, ...difference })));
      if (step === last || ours.code !== theirs.code || (step === 'create' && ours.code !== 201)) break;
    }
    return disagreements;
  } finally {
    await Promise.all([remove(servers.ours, one), remove(servers.theirs, one)]);
  }
}

/** Where already the codes or messages differ, the rest says nothing new; and where the other one fails, ours need not. */
function compareReplies(ours: Reply, theirs: Reply): Difference[] {
  if (theirs.code >= 500 && ours.code < 500) return [];
  const [here, there] = [mistakesOf(ours), mistakesOf(theirs)];
  const outcomes = differencesOf(outcomeOf(ours, here, there), outcomeOf(theirs, there, here));
  return outcomes.length > 0 ? outcomes : differencesOf(answerOf(ours), answerOf(theirs));
}

interface Cause {
  readonly reason: string;
  readonly field?: string;
  readonly message: string;
}

/** Each once, though Kubernetes tells of one each time that it comes across it, in one order, and without what it trips over itself. */
function mistakesOf({ json }: Reply): readonly string[] {
  const causes: readonly Cause[] = json?.kind === 'Status' ? (json.details?.causes ?? []) : [];
  const mistakes = causes.filter(({ reason }) => reason !== 'InternalError').map(({ field, message }) => `${field}: ${message}`);
  return [...new Set(mistakes)].sort();
}

/** Of its mistakes only those that the other one does not know. */
function outcomeOf({ code, json }: Reply, mistakes: readonly string[], known: readonly string[]): string {
  if (json?.kind !== 'Status') return String(code);
  const plain = known.map(withoutOwnWords);
  const said = mistakes.filter((mistake) => !plain.includes(withoutOwnWords(mistake)));
  return `${code} ${mistakes.length === 0 ? json.message : said.join(', ')}`;
}

function answerOf({ headers, json, text }: Reply): Json {
  const warning = headers['warning'];
  return json?.kind === 'Status' && json.details?.causes !== undefined ? { warning } : { warning, body: json ?? text };
}

const removeTriesMax = 20;
const removeRetryMs = 50;

/** Tries for a second: namespaces need a controller to go, but no other one is ever called the same. */
async function remove(ask: Ask, path: string): Promise<void> {
  for (let tries = 0; tries < removeTriesMax; tries++) {
    const { code, json } = await ask(path, { method: 'DELETE', body: { gracePeriodSeconds: 0 } });
    if (code === 404 || json?.kind === 'Namespace') return;
    if ((json?.metadata?.finalizers ?? []).length > 0) {
      const patch = JSON.stringify({ metadata: { finalizers: null } });
      await ask(path, { method: 'PATCH', headers: { 'content-type': 'application/merge-patch+json' }, body: patch });
    }
    if (tries > 1) await new Promise((resolve) => setTimeout(resolve, removeRetryMs));
  }
}
