import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const checkout = fileURLToPath(new URL('../../../..', import.meta.url));
const fencedBlock = /^ *```.*?^ *```/gms;

/** The paths of the README, the security policy, the manual and the packages' READMEs. */
export function markdownPages(root = checkout): string[] {
  return [join(root, 'README.md'), ...['.github', 'packages'].flatMap((dir) => pagesIn(join(root, dir)))];
}

/** A page without its fenced blocks. */
export function proseOf(page: string): string {
  return readFileSync(page, 'utf8').replace(fencedBlock, '');
}

/** A page's fenced blocks and code spans. */
export function codeIn(page: string): string[] {
  const spans = [...proseOf(page).matchAll(/`([^`\n]+)`/g)].map(([, code = '']) => code);
  return [...(readFileSync(page, 'utf8').match(fencedBlock) ?? []), ...spans];
}

function pagesIn(dir: string): string[] {
  return readdirSync(dir, { withFileTypes: true }).flatMap((entry) => {
    if (!entry.isDirectory()) return entry.name.endsWith('.md') ? [join(dir, entry.name)] : [];
    return ['node_modules', 'dist', 'bundle'].includes(entry.name) ? [] : pagesIn(join(dir, entry.name));
  });
}
