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

/** The relative links of all pages. `target` is the file or directory that a link leads to. */
const links = markdownPages().flatMap((page) =>
  [...proseOf(page).matchAll(/\]\((?!\w+:)([^)\s]+)\)/g)].map(([, link = '']) => {
    const [path = '', anchor] = link.split('#');
    return { page, link, anchor, target: path === '' ? page : join(dirname(page), path) };
  }),
);

/** The page that a link shows: a directory shows its README. */
const pageAt = (target: string): string => (target.endsWith('.md') ? target : join(target, 'README.md'));

test('every relative link in the docs leads to an existing file and heading', () => {
  const broken = links.filter(({ target, anchor }) => {
    if (!existsSync(target)) return true;
    return anchor !== undefined && !anchorsOf(pageAt(target)).includes(anchor);
  });
  assert.ok(links.length > 100);
  assert.deepEqual(
    broken.map(({ page, link }) => `${relative(checkout, page)}: ${link}`),
    [],
  );
});

const usersPage = /^packages\/docs\/(?!(adr|contribute|learn|measurements)\/)/;
const packageReadme = /^packages\/(?!(docs|examples)\/).*\/README\.md$/;

test("no page for users links to a package's README", () => {
  const fromUsersPages = links.filter(({ page }) => usersPage.test(relative(checkout, page)));
  const intoPackages = fromUsersPages.filter(({ target }) => {
    const shown = pageAt(target);
    return existsSync(shown) && packageReadme.test(relative(checkout, shown));
  });
  assert.ok(fromUsersPages.length > 100);
  assert.deepEqual(
    intoPackages.map(({ page, link }) => `${relative(checkout, page)}: ${link}`),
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
