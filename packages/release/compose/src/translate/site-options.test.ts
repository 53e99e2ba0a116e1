import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestAuthority } from '@flotilla/process/testing';
import { listAt, recordAt, textAt } from '@flotilla/records';
import { compareSync } from 'bcryptjs';
import { type Setting, type Translated, translated } from '../testing/translated.ts';
import { manifest } from './manifest.ts';
import { uniqueLabel } from './names.ts';

const site = (options: object, setting: Setting = {}, others = {}) =>
  translated({ web: { expose: ['80'], 'x-flotilla': { site: 'a.example', ...options } }, ...others }, setting);
const annotationsOf = (result: Translated) =>
  Object.fromEntries(
    Object.entries(recordAt(result.object('Ingress/web'), 'metadata', 'annotations')).map(([key, value]) => [
      key.replace('nginx.ingress.kubernetes.io/', ''),
      value,
    ]),
  );
const usersOf = (result: Translated) => atob(textAt(result.object('Secret/web-passwords'), 'data', 'auth') ?? '');
const tlsOf = (result: Translated) =>
  listAt(result.object('Ingress/web'), 'spec', 'tls').map((entry) => `${listAt(entry, 'hosts')} ${textAt(entry, 'secretName')}`);

const md5 = '$apr1$/Ve0tZqR$7LFIf1EaUXXmsU2JKexMo/';
const allow = { allow: '192.0.2.0/24' };
const authority = new TestAuthority();
const pair = authority.issue({ commonName: 'mine', hosts: ['a.example', 'www.a.example', '*.b.example'] });
const certificate = { certificate: pair.cert, certificate_key: pair.key };

test('a site waits for its responses as long as the timers of a gateway allow', () => {
  const { 'proxy-read-timeout': read, 'proxy-send-timeout': send, ...others } = annotationsOf(site({}));
  assert.deepEqual([read, send, others], ['2073600', '2073600', {}]);
  assert.equal(annotationsOf(site({ annotations: { 'proxy-read-timeout': 5 } }))['proxy-read-timeout'], '5');
});

test('the options become annotations, also for the host of --site', () => {
  const options = {
    allow: ['192.0.2.0/24', '2001:db8::1'],
    login: 'https://sso.example/verify',
    login_page: 'https://sso.example/start',
    login_headers: ['Remote-User', 'Remote-Email'],
    timeout: '1m30s',
    redirect_www: true,
    compression: 'text',
    annotations: { 'limit-rps': 10, 'gateway.flotilla.local/share-hosts': 'blog' },
  };
  const result = site(options, { flags: { site: ['web=b.example'] } });
  assert.equal(result.refusals, '');
  assert.deepEqual(annotationsOf(result), {
    'allowlist-source-range': '192.0.2.0/24,2001:db8::1',
    'auth-url': 'https://sso.example/verify',
    'auth-signin': 'https://sso.example/start',
    'auth-response-headers': 'Remote-User,Remote-Email',
    'proxy-read-timeout': '90',
    'proxy-send-timeout': '90',
    'from-to-www-redirect': 'true',
    'flotilla.local/compression': 'text',
    'limit-rps': '10',
    'gateway.flotilla.local/share-hosts': 'blog',
  });
  assert.match(tlsOf(result).join(), /^b\.example b-example-\w+-tls,www\.b\.example www-b-example-\w+-tls$/);
  assert.match(result.notes.join(), /Protected: the site of web, by a login and an allowlist/);
});

test('a password is stored only as a salted hash, which stays until the password changes', () => {
  const passwords = { staff: 'sé same' };
  const first = site({ passwords });
  assert.ok(compareSync('sé same', usersOf(first).trim().slice('staff:'.length)));
  assert.doesNotMatch(JSON.stringify([first.objects, first.notes, usersOf(first)]), /same/);
  assert.notEqual(usersOf(site({ passwords })), usersOf(first));
  assert.deepEqual(site({ passwords }, { after: first }).objects, first.objects);

  const changed = site({ passwords: { staff: 'other' } }, { after: first });
  assert.ok(compareSync('other', usersOf(changed).trim().slice('staff:'.length)));
  const isPublic = ({ kind }: { kind?: string }) => kind !== 'Secret';
  assert.deepEqual(changed.objects.filter(isPublic), first.objects.filter(isPublic));
});

test('hashes are taken as they are, from a variable or a file', () => {
  const paths = { '/home/me/shop/users': `# staff\r\nann:${md5}\r\n\r\n` };
  assert.equal(usersOf(site({ passwords: { bob: md5 }, password_file: './users' }, { paths })), `ann:${md5}\nbob:${md5}\n`);
});

test('the plan warns of passwords without HTTPS', () => {
  const notesOf = (issuesCertificates: boolean) => site({ passwords: { a: md5 } }, { issuesCertificates }).notes.join();
  assert.match(notesOf(false), /passwords of a.example travel unencrypted/);
  assert.doesNotMatch(notesOf(true), /unencrypted/);
});

const mistakes: readonly (readonly [options: object, expected: RegExp, setting?: Setting])[] = [
  [{ pasword: 'hunter2' }, /pasword: is no key of x-flotilla; it takes .* passwords/],
  [{ passwords: 'staff:hunter2' }, /passwords: must be a mapping/],
  [{ passwords: {} }, /passwords: must be a mapping/],
  [{ passwords: { staff: '' } }, /passwords.staff: has an empty value/, { unset: ['PW'], flags: { allowUnset: ['PW'] } }],
  [{ passwords: { staff: null } }, /passwords.staff: has an empty value/],
  [
    { passwords: { staff: 'hunter2' } },
    /uses the variable PW, which is not set/,
    { unset: ['PW'], flags: { allowUnset: ['PW'] }, uses: { web: [{ name: 'PW', key: 'passwords', hasValue: false }] } },
  ],
  [{ passwords: { staff: 7 } }, /is a number/],
  [{ passwords: { staff: 'hunter2\n' } }, /line break/],
  [{ passwords: { staff: 'hunter2'.repeat(11) } }, /72 bytes/],
  [{ passwords: { 'a b': 'hunter2' } }, /is no user name/],
  [{ passwords: { staff: `$2a$14$${'a'.repeat(53)}` } }, /cost of at most 12/],
  [{ password_file: 'missing' }, /password_file: names no readable file/],
  [{ password_file: 'users' }, /has no users/, { paths: { '/home/me/shop/users': '' } }],
  [{ password_file: 'users' }, /is not USER:HASH/, { paths: { '/home/me/shop/users': 'staff:hunter2' } }],
  [{ allow: '192.0.2.0/33' }, /allow: must list CIDRs/],
  [{ allow: [] }, /allow: has an empty value/],
  [{ allow: ['192.0.2.1', ''] }, /allow: has an empty value/],
  [{ login: '' }, /login: has an empty value/],
  [{ login: 'sso:9091' }, /login: must be an HTTP URL/],
  [{ login: 'http://sso:9091/verify' }, /login: names sso, which is no running service/],
  [{ login: 'http://web:81/verify' }, /port 81, which it does not declare/],
  [{ login_page: 'https://sso.example' }, /login_page: needs login/],
  [{ certificate: pair.cert }, /needs certificate_key/],
  [{ ...certificate, certificate_key: authority.pair.key }, /certificate_key: is not the key of the first certificate/],
  [{ ...certificate, certificate_key: 'hunter2' }, /certificate_key: names no readable file/],
  [{ ...certificate, certificate_key: '-----BEGIN hunter2' }, /cannot be used with its key/],
  [{ ...certificate, site: 'c.example' }, /is valid for a.example, .* but the site is c.example/],
  [{ timeout: 30 }, /timeout: must be a duration/],
  [{ redirect_www: 'maybe' }, /redirect_www: must be true or false/],
  [{ compression: 'gzip' }, /compression: must be one of assets, text, off/],
  [{ annotations: { 'allowlist-source-rnage': '::1' } }, /annotations.allowlist-source-rnage: is not supported/],
  [{ annotations: { 'limit-rps': 'many' } }, /annotations.limit-rps: must be a non-negative integer/],
  [{ annotations: { 'auth-type': 'basic' } }, /annotations: basic authentication needs/],
  [{ annotations: { 'nginx.ingres.kubernetes.io/auth-url': 'https://sso.example' } }, /is no annotation of the gateway/],
  [{ ...allow, annotations: { 'whitelist-source-range': '::1' } }, /is also set by allow/],
];
test('a mistaken option is refused, without its password or key', () => {
  for (const [options, expected, setting] of mistakes) {
    const { refusals } = site(options, setting);
    assert.match(refusals, expected);
    assert.doesNotMatch(refusals, /hunter2|BEGIN/);
  }
});

test('options need a site, unless the owner has withdrawn it', () => {
  const web = { expose: ['80'], 'x-flotilla': { passwords: { a: md5 }, ...certificate } };
  assert.match(translated({ web }).refusals, /passwords: has no effect, because web is no site/);
  const withdrawn = translated({ web }, { flags: { site: ['web='] } });
  assert.deepEqual([withdrawn.refusals, withdrawn.names.filter((name) => /Ingress|passwords/.test(name))], ['', []]);
});

test('a misspelled x-flotilla is not taken for the key of another tool', () => {
  assert.match(translated({ web: { 'x-flotila': allow } }).refusals, /x-flotila: is misspelled/);
  const volumes = { data: { 'x-flottila': { size: '5Gi' } } };
  assert.match(translated({ web: {} }, { project: { volumes } }).refusals, /volumes.data.x-flottila: is misspelled/);
  assert.equal(translated({ web: { 'x-flotilla-defaults': allow } }).refusals, '');
});

test("the gateway may reach a login service of the project, at that port only, and by its Service's name", () => {
  const sso = { expose: ['9091', '9092'], container_name: 'authelia' };
  const result = site({ login: 'http://authelia:9091/api/verify?a=1' }, {}, { My_SSO: sso });
  assert.deepEqual([result.refusals, annotationsOf(result)['auth-url']], ['', 'http://my-sso.shop.svc:9091/api/verify?a=1']);
  const rules = listAt(result.object('NetworkPolicy/my-sso'), 'spec', 'ingress');
  const ofGateway = rules.filter((rule) => JSON.stringify(rule).includes('gateway'));
  assert.deepEqual(
    ofGateway.map((rule) => listAt(rule, 'ports')),
    [[{ port: 9091, protocol: 'TCP' }]],
  );
});

test("the owner's certificate serves the names for which it is valid, and others are issued", () => {
  const paths = { '/home/me/shop/tls/cert.pem': pair.cert };
  const hosts = ['a.example', 'x.b.example', '*.b.example', 'c.example'];
  const result = site({ ...certificate, certificate: 'tls/cert.pem', site: hosts }, { paths });
  assert.match(tlsOf(result).join(' '), /^a.example,x.b.example,\*.b.example web-certificate c.example c-example-\w+-tls$/);
  assert.match(result.notes.join(), /Not in the certificate of web: c.example/);
  assert.equal(atob(textAt(result.object('Secret/web-certificate'), 'data', 'tls.key') ?? ''), pair.key);
  assert.deepEqual(tlsOf(site({ ...certificate, redirect_www: true })), ['a.example,www.a.example web-certificate']);
});

test('a certificate outside its dates is refused, unless the site already has it or is withdrawn', () => {
  const nowMs = Date.now() + 2 * 86_400_000;
  assert.match(site(certificate, { nowMs }).refusals, /certificate: expired at .*; replace it/);
  assert.match(site(certificate, { nowMs: 0 }).refusals, /certificate: is not valid before/);
  assert.equal(site(certificate, { nowMs, flags: { site: ['web='] } }).refusals, '');

  const after = site(certificate);
  const unchanged = site(certificate, { nowMs, after });
  assert.deepEqual([after.refusals, unchanged.refusals], ['', '']);
  assert.match(unchanged.notes.join(), /Warning: the certificate of web expired at/);
  const other = authority.issue({ commonName: 'other', hosts: ['a.example'] });
  assert.match(site({ certificate: other.cert, certificate_key: other.key }, { nowMs, after }).refusals, /expired at/);
});

test('without ACME, a site uses a Secret that exists or that cert-manager will write', () => {
  const name = `${uniqueLabel('a.example')}-tls`;
  const setting = { issuesCertificates: false, live: [manifest('v1', 'Secret', { name }, {})] };
  assert.deepEqual(tlsOf(site({ redirect_www: true }, setting)), [`a.example ${name}`, `www.a.example ${name}`]);
  const annotations = { 'cert-manager.io/cluster-issuer': 'dns' };
  assert.deepEqual(tlsOf(site({ annotations }, { issuesCertificates: false })), [`a.example ${name}`]);
});

test('a published port bypasses a protection only by consent, which is remembered', () => {
  assert.match(site({ ...allow, publish: 80 }).refusals, /port 80 would be open to everyone.* --allow-unprotected web:80$/);
  assert.match(site({ ...allow, publish: 80 }, { flags: { site: ['web='] } }).refusals, /port 80 would be open/);
  const first = site({ ...allow, publish: 80 }, { flags: { allowUnprotected: ['web:80'] } });
  assert.deepEqual([first.refusals, site({ ...allow, publish: 80 }, { after: first }).refusals], ['', '']);

  const ssh = site({ ...allow, publish: 22 });
  assert.equal(ssh.refusals, '');
  assert.match(ssh.notes.join(), /Not protected: its published port 22/);
});

test('a site loses its last protection only by consent, even if its service is renamed', () => {
  const after = site(allow);
  assert.match(site({}, { after }).refusals, /its site has an allowlist, and would now be open .* --allow-unprotected web$/);
  assert.match(translated({ app: { expose: ['80'] } }, { after, flags: { site: ['app=a.example'] } }).refusals, /now be open/);
  assert.equal(site({ passwords: { a: md5 } }, { after }).refusals, '');
  assert.equal(site({}, { after, flags: { site: ['web='] } }).refusals, '');

  const opened = site({}, { after, flags: { allowUnprotected: ['web'] } });
  assert.deepEqual([opened.refusals, site({}, { after: opened }).objects], ['', opened.objects]);
});

test("a protection of the gateway takes the place of a proxy's labels, and ends an earlier consent", () => {
  const labeled = (options: object, setting: Setting) =>
    translated(
      { web: { expose: ['80'], labels: { 'caddy.basic_auth.a': 'x' }, 'x-flotilla': { site: 'a.example', ...options } } },
      setting,
    );
  const after = labeled(allow, { after: labeled({}, { flags: { allowUnprotected: ['web'] } }) });
  assert.deepEqual([labeled(allow, {}).refusals, after.refusals], ['', '']);
  assert.match(labeled({}, { after }).refusals, /caddy.basic_auth.a may protect web/);
  assert.match(labeled({ timeout: '5s' }, {}).refusals, /may protect web/);
});

test('a site may be an IP address, which gets no certificate', () => {
  const hostsOf = (result: Translated) =>
    listAt(result.object('Ingress/web'), 'spec', 'rules').map((rule) => textAt(rule, 'host'));
  const options = { site: ['203.0.113.11', '80=[2001:DB8::1]/api', '2001:db8::2', '1.example'], redirect_www: true };
  const result = site({ ...options, annotations: { 'cert-manager.io/issuer': 'own' } });
  assert.deepEqual(hostsOf(result), ['ip-203-0-113-11-address', 'ip-2001-db8--1-address', 'ip-2001-db8--2-address', '1.example']);
  assert.deepEqual(
    tlsOf(result).map((line) => line.split(' ')[0]),
    ['1.example', 'www.1.example'],
  );

  for (const text of ['203.0.113.256', '203.0.113.11:8080', 'http://203.0.113.11'])
    assert.match(site({ site: text }).refusals, /is no host name or IP address/, text);
  assert.match(site({ ...certificate, site: '203.0.113.11' }).refusals, /has only HTTP/);
});
