import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkout } from './cluster.ts';
import { output } from './command.ts';

const defaultApiUrl = 'https://127.0.0.1:6443';

/** @returns the code blocks of a Markdown page */
export function docsBlocks(page: string): readonly string[] {
  return [...readFileSync(join(checkout, page), 'utf8').matchAll(/^ *```\w+\n(.*?)^ *```$/gms)].map(([, code = '']) => code);
}

/** @returns the first code block of a Markdown page that contains `text` */
export function docsBlock(page: string, text: string): string {
  return docsBlocks(page).find((block) => block.includes(text)) ?? assert.fail(`${page} has no code block with "${text}"`);
}

/** @returns the first code span of a Markdown page that contains `text` */
export function docsSpan(page: string, text: string): string {
  const spans = readFileSync(join(checkout, page), 'utf8').matchAll(/`([^`\n]+)`/g);
  return [...spans].find(([code]) => code.includes(text))?.[1] ?? assert.fail(`${page} has no code span with "${text}"`);
}

/** Checks that a command has printed each line that a page shows, in that order. Numbers may differ, and `…` stands for omitted lines. */
export function assertShownOutput(printed: string, shown: string): void {
  const lines = shown.split('\n').filter((line) => !['', '…'].includes(line.trim()));
  const patterns = lines.map((line) => line.split(/\d+/).map(RegExp.escape).join('\\d+'));
  assert.match(printed, new RegExp(`^${patterns.join('$.*^')}$`, 'ms'));
}

/**
 * Runs the README's curl against a local cluster.
 * @returns the names of the nodes that it lists
 */
export async function readmeCurl(stateDir: string, apiUrl: string): Promise<string[]> {
  const script = docsBlock('README.md', `${defaultApiUrl}/api/v1/nodes`)
    .replace(defaultApiUrl, apiUrl)
    .replace('.flotilla/', `${stateDir}/`);
  const body = await output('bash', ['-ec', script], { cwd: checkout, env: { FLOTILLA_STATE_DIR: stateDir } });
  return (JSON.parse(body) as { items: { metadata: { name: string } }[] }).items.map(({ metadata }) => metadata.name);
}
