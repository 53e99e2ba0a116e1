// @test reads=**

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { markdownPages, proseOf } from './markdown.ts';

const checkout = fileURLToPath(new URL('../../../..', import.meta.url));

/** The link anchors of a Markdown page, derived from its headings as GitHub does. */
function anchorsOf(page: string): string[] {
  const headings = [...proseOf(page).matchAll(/^#+ (.*)$/gm)].map(([, text = '']) => text);
  return headings.map((text) =>
    text
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}

test('every relative link in the docs leads to an existing file and heading', () => {
  const links = markdownPages().flatMap((page) =>
    [...proseOf(page).matchAll(/\]\((?!\w+:)([^)\s]+)\)/g)].map(([, link = '']) => ({ page, link })),
  );
  const broken = links.filter(({ page, link }) => {
    const [path = '', anchor] = link.split('#');
    const target = path === '' ? page : join(dirname(page), path);
    if (!existsSync(target)) return true;
    return anchor !== undefined && !anchorsOf(target.endsWith('.md') ? target : join(target, 'README.md')).includes(anchor);
  });
  assert.ok(links.length > 100);
  assert.deepEqual(
    broken.map(({ page, link }) => `${relative(checkout, page)}: ${link}`),
    [],
  );
});

/** The index itself, a page that only keeps a printed path working, and the directories that the index links to as a whole. */
const listedElsewhere = /^(README\.md|operations\.md|adr\/|differences\/|measurements\/|releases\/)/;

for (const directory of ['packages/docs', 'packages/docs/measurements'])
  test(`the index of ${directory} links to each of its pages`, () => {
    const index = join(checkout, directory, 'README.md');
    const pages = markdownPages()
      .map((page) => relative(dirname(index), page))
      .filter((page) => !page.startsWith('..') && !listedElsewhere.test(page));
    assert.ok(pages.length > 5);
    assert.deepEqual(
      pages.filter((page) => !proseOf(index).includes(`](${page})`)),
      [],
    );
  });
