import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConfigError } from '@flotilla/base';
import { type Setting, translated } from '../testing/translated.ts';
import type { HostPath } from './facts.ts';
import { madeEntry } from './host-entries.ts';

const ports = [80, 443].map((target) => ({ target, published: String(target) }));
const mount = (source: string) => ({ type: 'bind', source, target: '/etc/proxy', read_only: true });
const project = (configuration: string, setting: Setting = {}, proxy: object = {}) =>
  translated(
    { proxy: { ports, volumes: [mount('/home/me/shop/conf')], ...proxy }, app: { expose: ['8080'] }, db: {} },
    { paths: { '/home/me/shop/conf': configuration }, ...setting },
  );
const notesOf = (...given: Parameters<typeof project>) => project(...given).notes.join('\n');
const caddyfile = 'a.example\nreverse_proxy app:8080\n# reverse_proxy db:5432';
const publish = ['proxy:80', 'proxy:443'];

test('the plan names the service behind a proxy that serves HTTPS, from its configuration', () => {
  const configurations = [
    caddyfile,
    'location / { proxy_pass http://app:8080/; }',
    'upstream site { server app:8080; }',
    'backend site\n  server one app:8080 check',
    'servers:\n  - url: "http://app:8080"',
  ];
  for (const configuration of configurations)
    assert.match(
      notesOf(configuration),
      /Own proxy: proxy serves HTTPS for app\.\n.*pass --site app:8080=HOST\.\n.*--publish proxy:80 --publish proxy:443$/m,
    );
  assert.match(notesOf('', {}, { command: ['caddy', 'reverse-proxy', '--to', 'app:8080'] }), /--site app:8080=HOST/);
  assert.match(notesOf(caddyfile, { flags: { site: ['proxy=a.example'] } }), /never ends.*pass --site proxy= --publish/s);
});

test('a server that passes nothing on, a proxy without HTTPS and a published one get no advice', () => {
  assert.doesNotMatch(notesOf('database = db:5432'), /Own proxy/);
  assert.doesNotMatch(notesOf(caddyfile, {}, { ports: ports.slice(0, 1) }), /Own proxy/);
  assert.doesNotMatch(notesOf(caddyfile, { flags: { publish } }), /Own proxy|Warning/);
});

test('the plan says how to free the ports that the gateway has', () => {
  const gatewayPorts = ['80/TCP', '443/TCP'];
  assert.match(notesOf(caddyfile, { gatewayPorts }), /To keep it, .*disabledAddons=\[gateway\]/);
  assert.match(
    notesOf(caddyfile, { gatewayPorts, flags: { publish } }),
    /Warning: the gateway has port 80 and 443.*disabledAddons/,
  );
  assert.match(notesOf(caddyfile, { gatewayPorts: undefined, flags: { publish } }), /the gateway usually has/);
});

test('a proxy that needs Docker is refused with the sites that the labels name', () => {
  const proxy = { ports, volumes: [mount('/var/run/docker.sock')] };
  const apps = [
    { labels: { 'traefik.http.routers.a.rule': 'Host(`a.example`)', 'traefik.http.services.a.loadbalancer.server.port': '81' } },
    { labels: { caddy: 'a.example', 'caddy.reverse_proxy': '{{upstreams 81}}' } },
    { environment: { VIRTUAL_HOST: 'a.example', VIRTUAL_PORT: '81' } },
  ];
  for (const app of apps)
    assert.match(
      translated({ proxy, app }).refusals,
      /first move any password, login or allowlist of proxy to x-flotilla\. Then put proxy into a profile, and pass --site app:81=a.example$/m,
    );
});

test("a service that its proxy's configuration protects becomes no site unasked", () => {
  const flags = { site: ['app=a.example'] };
  const guarded = `${caddyfile}\nbasic_auth {\n staff hash\n}`;
  assert.match(project(guarded, { flags }).refusals, /basic_auth in the configuration of proxy may protect app/);
  assert.match(notesOf(guarded), /first move any password.*, such as its basic_auth, to x-flotilla/);
  assert.equal(project(`${caddyfile}\n# basic_auth\nheader_up X-Real-IP {client_ip}`, { flags }).refusals, '');
});

test('a file that the release does not need may be unreadable', () => {
  const read = () => {
    throw new ConfigError('cannot read a mounted file');
  };
  const found: HostPath = { kind: 'file', entries: [madeEntry('', 'file', 0o600)], read, hashOf: read };
  assert.equal(project('', { readHostPath: () => found, flags: { mount: ['./conf=none'] } }).refusals, '');
});
