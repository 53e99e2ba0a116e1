// Collects the notices that must be distributed with the bundle. It reads only installed packages that are the same
// on every platform, so a build needs no network, and fails only for whoever adds or updates a dependency.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { embeddedWorks, suppliedLicenses } from './notices.mjs';

const licenseName = /^(licen[cs]e|copying)/i;
const noticeName = /^(copyright|third.?party.?)?notice/i;
const sourceName = /\.([cm]?[jt]s|json|map)$/;
/** A shorter text only names a license or links to it. The shortest common license, 0BSD, has about 600 characters. */
const minLicenseCharacters = 400;

/** The directories of the installed packages that the files belong to. */
export function packagesOf(files) {
  return new Set(files.flatMap((file) => /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? []));
}

/** Lists a package's files, relative to its root, without those of its dependencies. */
function filesOf(root, directory = '') {
  return readdirSync(join(root, directory), { withFileTypes: true }).flatMap((entry) => {
    if (entry.name === 'node_modules') return [];
    const path = join(directory, entry.name);
    return entry.isDirectory() ? filesOf(root, path) : [path];
  });
}

function isLegalFile(path) {
  const name = basename(path);
  return (licenseName.test(name) || noticeName.test(name)) && !sourceName.test(name);
}

/** Returns the section of a README that is headed "License", if it has a copyright notice. */
function licenseSection(readme) {
  const [, rest = ''] = readme.split(/^(?:#+ licen[cs]e|licen[cs]e\r?\n[-=]+)\s*$/im);
  const [section] = rest.split(/^(?:#+ |\[.+\]: )/m);
  return /copyright/i.test(section) ? section.trim() : '';
}

/** Returns a package's license, followed by its other notices and those of the code that it vendors. */
function noticeOf(root) {
  const read = (path) => readFileSync(join(root, path), 'utf8').trim();
  const { name, version, license } = JSON.parse(read('package.json'));
  const files = filesOf(root).sort();
  const legalFiles = files.filter(isLegalFile);
  const ownFiles = legalFiles.filter((path) => licenseName.test(path));
  const text = [
    ownFiles.map(read).join('\n\n'),
    ...files.filter((path) => /^readme\.md$/i.test(path)).map((path) => licenseSection(read(path))),
    suppliedLicenses.get(`${name}@${version}`) ?? '',
  ].find((candidate) => candidate.length >= minLicenseCharacters);
  if (text === undefined) {
    throw new Error(
      `cannot bundle ${name}@${version}: the package has no license text; add it to suppliedLicenses in packages/cli/scripts/notices.mjs`,
    );
  }
  const others = legalFiles.filter((path) => !ownFiles.includes(path)).map((path) => `${name}/${path}:\n\n${read(path)}`);
  return [`${name} ${version} (${license})`, text, ...others].join('\n\n');
}

/**
 * Returns the contents of LICENSES.txt.
 * @param inputs the files that the bundle is made from
 * @throws if one of them belongs to a package that has no license text
 */
export function licensesOf(inputs) {
  const roots = [...packagesOf(inputs)].filter((root) => existsSync(join(root, 'package.json')));
  const notices = new Set(roots.map(noticeOf).sort());
  return `${[...embeddedWorks, ...notices].join(`\n\n${'-'.repeat(80)}\n\n`)}\n`;
}

/** The packages that the contents of LICENSES.txt name. */
export function packagesIn(licenses) {
  return [...licenses.matchAll(/^-{80}\n\n(\S+) (\d\S*) \(/gm)].map(([, name, version]) => ({ name, version }));
}
