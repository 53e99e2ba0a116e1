import assert from 'node:assert/strict';
import { test } from 'node:test';
import { endedNames } from '@flotilla/api';
import { annotationOf, fieldAt, listAt, recordAt } from '@flotilla/records';
import { type Setting, type Translated, translated } from '../testing/translated.ts';
import { parseChoices } from './choices.ts';
import { parseProject } from './model.ts';

const podOf = (result: Translated, name = 'Deployment/web') => recordAt(result.object(name), 'spec', 'template', 'spec');
const containerOf = (result: Translated, name?: string) => recordAt(listAt(podOf(result, name), 'containers')[0]);
const specOf = (result: Translated, name: string) => recordAt(result.object(name), 'spec');
const needs = (condition: string, ...names: string[]) => ({
  depends_on: Object.fromEntries(names.map((name) => [name, { condition }])),
});
const check = { healthcheck: { test: ['CMD', 'true'] } };

test('a port of the file is not published, and the plan says so', () => {
  const result = translated({ db: { ports: [{ target: 5432, published: '5432' }] } });
  assert.deepEqual(result.names, ['NetworkPolicy/db', 'Service/db', 'Deployment/db', 'ConfigMap/shop-compose']);
  assert.equal(specOf(result, 'Service/db')['type'], undefined);
  assert.match(result.notes.join(), /^Not published: db:5432\./);
});

test('a pod says whether its command is the server, so that a console does not start that', () => {
  const markOf = (entrypoint: string[]) => {
    const deployment = translated({ web: { entrypoint, command: ['serve'] } }).object('Deployment/web');
    return fieldAt(deployment, 'spec', 'template', 'metadata', 'annotations', 'flotilla.local/no-entrypoint');
  };
  assert.deepEqual([[], [''], ['entry']].map(markOf), ['true', 'true', undefined]);
});

test('a published port keeps its outer number and protocols, and only it is open to everyone', () => {
  const ports = [{ target: 53, published: '5353', protocol: 'udp' }, { target: 53, published: '5353' }, { target: 80 }];
  const result = translated({ dns: { ports } }, { flags: { publish: ['dns:53'] } });
  assert.deepEqual(specOf(result, 'Service/dns-public')['ports'], [
    { name: 'udp-5353', port: 5353, protocol: 'UDP', targetPort: 53 },
    { name: 'tcp-5353', port: 5353, protocol: 'TCP', targetPort: 53 },
  ]);
  const open = listAt(result.object('NetworkPolicy/dns'), 'spec', 'ingress').filter((rule) => !fieldAt(rule, 'from'));
  assert.deepEqual(open, [{ ports: ['UDP', 'TCP'].map((protocol) => ({ port: 53, protocol })) }]);
});

test('a site gets a certificate only where the cluster issues one for its host', () => {
  const hostsOf = (issuesCertificates: boolean) => {
    const flags = { site: ['web=Shop.example.com', 'web=shop.localhost'] };
    const result = translated({ web: { expose: ['3000'] } }, { flags, issuesCertificates });
    return listAt(result.object('Ingress/web'), 'spec', 'tls').flatMap((entry) => listAt(entry, 'hosts'));
  };
  assert.deepEqual([hostsOf(true), hostsOf(false)], [['shop.example.com'], []]);
});

test("a site's port is the file's, or else the image's, and is never guessed among several", () => {
  const portOf = (service: object, ports: string[], site = 'web=a.example') => {
    const result = translated({ web: service }, { flags: { site: [site] }, images: { web: { ports } } });
    return result.refusals || JSON.stringify(result.object('Ingress/web')).replace(/.*"number":(\d+).*/, '$1');
  };
  assert.equal(portOf({ ports: [{ target: 3000, published: '80' }] }, ['9000/tcp']), '3000');
  assert.equal(portOf({}, ['80/tcp', '443/tcp', '53/udp']), '80');
  assert.match(portOf({ expose: ['1', '2'] }, []), /has the ports 1, 2; name the site's with --site web:PORT=a.example/);
  assert.equal(portOf({ expose: ['1', '2'] }, [], 'web:2=a.example/api'), '2');
  assert.match(portOf({}, ['80'], 'web=https://a.example'), /is no host name/);
});

test('a flag that is left out keeps its value, and an empty one withdraws it', () => {
  const services = { web: { expose: ['80'] } };
  const first = translated(services, { flags: { site: ['web=a.example'], publish: ['web:22'] } });
  const second = translated(services, { after: first });
  assert.deepEqual(second.objects, first.objects);
  const third = translated(services, { after: second, flags: { site: ['web='], publish: ['web:'] } });
  assert.deepEqual(translated(services, { after: third }).names, translated(services).names);
});

test("the copy of a namespace does not publish what the original's flags have", () => {
  const services = { web: { expose: ['80'] } };
  const after = translated(services, { flags: { site: ['web=a.example'], publish: ['web:22'] } });
  assert.deepEqual(translated(services, { after, namespace: 'staging' }).names, translated(services).names);
});

test('a flag wins over x-flotilla, and a mistake in either is refused', () => {
  const web = { expose: ['80'], 'x-flotilla': { site: 'a.example' } };
  assert.match(JSON.stringify(translated({ web }).objects), /"host":"a.example"/);
  assert.doesNotMatch(JSON.stringify(translated({ web }, { flags: { site: ['web=b.example'] } }).objects), /a\.example/);
  assert.match(
    translated({ web }, { flags: { site: ['wbe=b.example'] } }).refusals,
    /--site: the project has no service wbe; it has web/,
  );
  assert.match(translated({ web: { 'x-flotilla': { sites: 'a' } } }).refusals, /^services.web.x-flotilla.sites: is no key/);
  assert.match(translated({ web }, { project: { 'x-flotilla': { site: 'a' } } }).refusals, /belongs into a service/);
  for (const flags of [{ site: ['a.example'] }, { publish: ['5432'] }, { mount: ['data=save'] }])
    assert.throws(() => parseChoices(flags), /: want /);
});

test('an unset variable stops a release until it is accepted, and again if it vanishes after it was set', () => {
  const unset = { web: { environment: { TOKEN: null } } };
  assert.match(translated(unset, { unset: ['PASSWORD'] }).refusals, /not set: PASSWORD, TOKEN; .*--allow-unset PASSWORD,TOKEN$/);

  const accepted = translated(unset, { flags: { allowUnset: ['TOKEN'] } });
  assert.deepEqual([accepted.refusals, accepted.object('Secret/web-env')], ['', undefined]);
  assert.equal(translated(unset, { after: accepted }).refusals, '');
  const set = translated({ web: { environment: { TOKEN: 'x' } } }, { after: accepted });
  assert.match(translated(unset, { after: set }).refusals, /not set: TOKEN/);
});

test('only Secrets have the environment, and the arguments that a variable has changed', () => {
  const web = { environment: { A: 'hunter2', 'a:b': 'hunter2' }, command: ['sh', '-c', 'echo $HOME $(id)', '-phunter2'] };
  const text = `command: sh -c "echo $$HOME $$(id)" -p\${PASSWORD}`;
  const result = translated({ web: { ...web, healthcheck: { test: ['CMD-SHELL', 'ping hunter2'] } } }, { text });
  assert.doesNotMatch(JSON.stringify(result.objects.filter(({ kind }) => kind !== 'Secret')), /hunter2/);
  const [, key = ''] =
    /^sh,-c,echo \$\$HOME \$\$\(id\),\$\((FLOTILLA_ARGUMENT_\w+)\)$/.exec(String(containerOf(result)['args'])) ?? [];
  assert.equal(fieldAt(result.object('Secret/web-env'), 'data', key), btoa('-phunter2'));
});

test('a password that the file itself has is not in a pod either', () => {
  const commands = [
    ['--requirepass', 'hunter2'],
    ['sh -c "redis-server --requirepass hunter2"'],
    ['--token=hunter2'],
    ['pg://a:hunter2@db'],
  ];
  const services = [
    ...commands.map((command) => ({ command })),
    { command: ['-phunter2'], environment: { ROOT_PASSWORD: 'hunter2' } },
  ];
  for (const web of services) assert.doesNotMatch(JSON.stringify(translated({ web }).object('Deployment/web')), /hunter2/);
  assert.deepEqual(containerOf(translated({ web: { command: ['valkey-server', '--port', '1'] } }))['args'], [
    'valkey-server',
    '--port',
    '1',
  ]);
});

test('a hidden argument keeps its key when another is added before it', () => {
  const keyOf = (...command: string[]) =>
    listAt(containerOf(translated({ web: { command } }, { text: '--size --auth' })), 'args').at(-1);
  assert.equal(keyOf('--size', '256mb', '--auth', 'hunter2'), keyOf('--auth', 'hunter2'));
});

test("Compose's doubled dollar signs are single again", () => {
  assert.equal(parseProject('{"name": "$$a $$$$ $$&"}').name, '$a $$ $&');
});

test('services follow their dependencies, and a Job comes as late as it can', () => {
  const result = translated({
    web: {
      depends_on: { migrate: { condition: 'service_completed_successfully' }, cache: { condition: 'service_started' }, off: {} },
    },
    seed: { restart: 'no' },
    migrate: needs('service_healthy', 'db'),
    worker: needs('service_started', 'cache'),
    db: check,
    cache: {},
  });
  const workloads = result.names.filter((name) => /^(Job|Deployment)/.test(name));
  assert.equal(workloads.join(' '), 'Deployment/db Deployment/cache Deployment/worker Job/migrate Deployment/web Job/seed');
  const after = (name: string) => annotationOf(result.object(name), 'flotilla.local/after');
  assert.deepEqual(['Deployment/web', 'Job/migrate', 'Job/seed'].map(after), [
    'deployment/cache=started,job/migrate',
    'deployment/db',
    '',
  ]);
});

test('a service is a Job only if the file says that it ends', () => {
  const kindOf = (service: object) => translated({ task: service }).names.find((name) => /^(Job|Deployment)/.test(name));
  for (const service of [
    {},
    { restart: 'on-failure' },
    { restart: 'no', expose: ['80'] },
    { restart: 'no', 'x-flotilla': { job: false } },
  ])
    assert.equal(kindOf(service), 'Deployment/task');
  for (const service of [{ restart: 'no' }, { 'x-flotilla': { job: true } }]) assert.equal(kindOf(service), 'Job/task');

  const database = translated({ db: { restart: 'no' } }, { images: { db: { ports: ['5432/tcp'] } } });
  assert.ok(database.names.includes('Deployment/db'));

  const retries = (restart: string) =>
    specOf(translated({ task: { restart, 'x-flotilla': { job: true } } }), 'Job/task')['backoffLimit'];
  assert.deepEqual(['no', 'on-failure:2', 'on-failure'].map(retries), [0, 2, 6]);
});

test('a service stays ended unless it always restarts, is published or is a Job', () => {
  const staysEnded = (service: object) => {
    const result = translated({ task: { expose: ['80'], ...service } });
    const workload = result.object('Deployment/task') ?? result.object('Job/task');
    return fieldAt(workload, 'spec', 'template', 'metadata', 'annotations', endedNames.staysEndedAnnotation) === 'true';
  };
  const policy = (condition?: string) => ({ deploy: { restart_policy: { condition } } });

  const ending = [{}, { restart: 'no' }, { restart: 'on-failure' }, { restart: 'on-failure:3' }, policy('on-failure')];
  for (const service of [...ending, { restart: 'always', ...policy('none') }])
    assert.ok(staysEnded(service), JSON.stringify(service));

  const own = [{ site: 'shop.example.com' }, { publish: [80] }, { job: true }].map((keys) => ({ 'x-flotilla': keys }));
  for (const service of [{ restart: 'always' }, { restart: 'unless-stopped' }, policy('any'), policy(), ...own])
    assert.ok(!staysEnded(service), JSON.stringify(service));
});

test("a health check completes the image's, never restarts a container, and must exist if a service waits for it", () => {
  const images = { web: { healthcheck: { test: ['CMD-SHELL', 'check'], interval: '5000ms', retries: 0 } } };
  const container = containerOf(translated({ web: { healthcheck: { timeout: '1500ms' } } }, { images }));
  const exec = { command: ['/bin/sh', '-c', 'check'] };
  assert.deepEqual(container['readinessProbe'], { exec, timeoutSeconds: 2, periodSeconds: 5, failureThreshold: 3 });
  assert.ok(Number(fieldAt(container, 'startupProbe', 'failureThreshold')) > 1e7);
  assert.equal(container['livenessProbe'], undefined);

  assert.match(
    translated({ web: needs('service_healthy', 'db'), db: {} }).refusals,
    /^services.web.depends_on.db: .*no healthcheck/,
  );
  assert.equal(translated({ web: needs('service_healthy', 'db'), db: {} }, { images: { db: undefined } }).refusals, '');
});

test('a worker does not wait for the port of its image, but a server without a health check does', () => {
  const image = { ports: ['3000/tcp'] };
  const result = translated(
    { proxy: needs('service_started', 'web'), web: {}, worker: {} },
    { images: { web: image, worker: image } },
  );
  assert.deepEqual(containerOf(result)['ports'], [{ containerPort: 3000 }]);
  assert.equal(annotationOf(result.object('Deployment/web'), 'flotilla.local/readiness-probe'), undefined);
  assert.equal(annotationOf(result.object('Deployment/worker'), 'flotilla.local/readiness-probe'), 'none');
});

test('a limit reserves nothing', () => {
  const web = { mem_limit: '536870912', deploy: { resources: { limits: { cpus: 0.5 }, reservations: { cpus: '0.1' } } } };
  const resources = { limits: { cpu: '500m', memory: '536870912' }, requests: { cpu: '100m', memory: '0' } };
  assert.deepEqual(containerOf(translated({ web }))['resources'], resources);
});

test("a registry's image is named by its digest, and a build keeps to the CPU that it is for", () => {
  const services = { db: { image: 'postgres' }, web: { image: undefined, build: {} }, worker: { image: 'shop-web' } };
  const result = translated(services, { images: { db: { digest: 'sha256:1' } }, architecture: 'arm64' });
  assert.deepEqual(
    [containerOf(result, 'Deployment/db')['image'], containerOf(result)['image']],
    ['postgres@sha256:1', 'shop-web'],
  );
  const architectureOf = (name: string) => fieldAt(podOf(result, name), 'nodeSelector', 'kubernetes.io/arch');
  assert.deepEqual(['Deployment/db', 'Deployment/web', 'Deployment/worker'].map(architectureOf), [undefined, 'arm64', 'arm64']);
});

test('only services with a common network reach each other, and an internal one reaches nothing else', () => {
  const on = (...names: string[]) => ({ networks: Object.fromEntries(names.map((name) => [name, null])) });
  const services = {
    proxy: on('front'),
    app: on('front', 'back'),
    db: on('back'),
    alone: { network_mode: 'none', networks: undefined },
  };
  const result = translated(services, { project: { networks: { front: {}, back: { internal: true } } } });
  const summary = (name: string) => {
    const spec = specOf(result, `NetworkPolicy/${name}`);
    return `${/"values":\[(.*?)\]/.exec(JSON.stringify(spec['ingress'] ?? ''))?.[1]} ${spec['policyTypes']}`;
  };
  assert.deepEqual(Object.keys(services).map(summary), [
    '"proxy","app" Ingress',
    '"proxy","app","db" Ingress',
    '"app","db" Ingress,Egress',
    'undefined Ingress,Egress',
  ]);
});

test('two services cannot have one name, unless it is an alias within the same networks', () => {
  assert.match(translated({ my_db: {}, 'my-db': {} }).refusals, /would have the name my-db, as my_db has/);
  const aliased = (network: string) => ({ networks: { [network]: { aliases: ['db'] } } });
  assert.equal(translated({ a: aliased('one'), b: aliased('one') }).refusals, '');
  assert.match(translated({ a: aliased('one'), b: aliased('two') }).refusals, /^services.b: has the name db, as a has/);
  assert.match(translated({ a: aliased('default'), db: {} }).refusals, /has the name db/);
});

test('a key is ignored with its reason or refused, also one that nobody knows yet', () => {
  const web = {
    labels: { a: 'b' },
    deploy: { placement: {}, mode: 'global', novel: 1 },
    network_mode: 'host',
    'x-other': 1,
    init: false,
  };
  const result = translated(
    { web, db: { labels: { a: 'b' }, sysctls: { 'vm.swappiness': '1' } } },
    { project: { volumes: { 'x-a': { driver: 'nfs' } } } },
  );
  assert.deepEqual(
    result.problems.map(({ path }) => path.join('.')),
    ['volumes.x-a.driver', 'services.web.deploy.novel', 'services.web.network_mode', 'services.db.sysctls'],
  );
  assert.match(
    result.notes.join('\n'),
    /^Ignored: labels of web, db, because .*\nIgnored: deploy.mode of web, because that is for Swarm/m,
  );
});

test('a service may have the name of a property of every object', () => {
  const result = translated({ constructor: {}, toString: needs('service_started', 'constructor') });
  assert.deepEqual([result.refusals, result.names.includes('Deployment/constructor')], ['', true]);
});

test('a service that serves nobody stops before it starts again, and the plan says so', () => {
  const strategyOf = (result: Translated) => fieldAt(specOf(result, 'Deployment/web'), 'strategy', 'type');
  const alone = translated({ web: {} });
  assert.equal(strategyOf(alone), 'Recreate');
  assert.match(alone.notes.join(), /^Stops before it starts again: web, for lack of a port/);

  const startsFirst = translated({ web: { deploy: { update_config: { order: 'start-first' } } } });
  assert.deepEqual(podOf(alone), podOf(startsFirst), 'the order alone restarts no pod');

  const overlapping = [
    startsFirst,
    translated({ web: { expose: ['53/udp'] } }),
    translated({ web: { ports: [{ target: 80 }] } }),
    translated({ web: {} }, { images: { web: { ports: ['80/tcp'] } } }),
    translated({ web: {} }, { flags: { site: ['web:80=a.example'] } }),
    translated({ web: {} }, { flags: { publish: ['web:22'] } }),
    translated({ web: {}, proxy: { expose: ['80'], ...needs('service_started', 'web') } }),
  ];
  for (const result of overlapping) {
    assert.equal(strategyOf(result), 'RollingUpdate');
    assert.doesNotMatch(result.notes.join(), /Stops before/);
  }
});

test("a release waits for a site's port, but for a published one only if earlier releases have", () => {
  const services = { web: { ports: [{ target: 22 }] } };
  const flags = { publish: ['web:22'] };
  const awaited = (setting: Setting) => containerOf(translated(services, setting))['ports'];
  assert.equal(awaited({ flags }), undefined);
  assert.equal(awaited({ after: translated(services, { flags }) }), undefined);
  assert.deepEqual(awaited({ flags, after: translated(services) }), [{ containerPort: 22 }]);
  assert.deepEqual(awaited({ flags: { ...flags, site: ['web=a.example'] } }), [{ containerPort: 22 }]);
});

test('a service runs on the CPU for which its image is built', () => {
  const architectureOf = (keys: object) => {
    const result = translated(
      { web: { image: 'own' }, builder: { image: 'own', build: {}, ...keys } },
      { architecture: 'amd64' },
    );
    return fieldAt(podOf(result), 'nodeSelector', 'kubernetes.io/arch');
  };
  const offering = (...platforms: string[]) => ({ build: { platforms } });
  const builders = [{ platform: 'linux/aarch64' }, offering('linux/arm64/v8'), offering('linux/arm64', 'linux/amd64')];
  assert.deepEqual(builders.map(architectureOf), ['arm64', 'arm64', 'amd64']);
});

test("a service has the names of Compose's containers, unless the file gives them to another", () => {
  const aliasesOf = (services: Record<string, object>) =>
    annotationOf(translated(services).object('Service/web'), 'flotilla.local/aliases');
  assert.equal(aliasesOf({ web: { scale: 2 } }), 'shop-web-1,shop-web-2');
  assert.equal(aliasesOf({ web: { container_name: 'site', hostname: 'my_host' } }), 'site,my_host,my-host');
  assert.equal(aliasesOf({ web: {}, other: { container_name: 'shop-web-1' } }), undefined);
});
