/** Draws a Compose project and its life from a seed. Pure. */

import { pick, type Random, randomInt, seededRandom } from '@flotilla/base';
import { declaringImage, plainImage } from './images.ts';

/** A service's keys, as in the file. Only those that the test reads have types. */
export interface Service {
  readonly restart?: string;
  readonly volumes: readonly (string | object)[];
  readonly networks: Readonly<Record<string, { readonly aliases?: readonly string[] }>>;
  readonly environment: Readonly<Record<string, string>>;
  readonly hostname?: string;
  readonly [key: string]: unknown;
}

export interface Project {
  readonly services: Readonly<Record<string, Service>>;
  /** Of the project's files on the workstation. */
  readonly owner: readonly [uid: number, gid: number];
  readonly umask: number;
  /** Whether `./site` has a file of 2 MiB. */
  readonly hasPhoto: boolean;
}

export type Step =
  | { readonly kind: 'release'; readonly project: Project }
  | { readonly kind: 'exit'; readonly service: string; readonly code: number; readonly times: number }
  | { readonly kind: 'out of memory'; readonly service: string; readonly process: 'main' | 'child' }
  | { readonly kind: 'failed health check'; readonly service: string }
  | { readonly kind: 'edit'; readonly source: string }
  | { readonly kind: 'restart of the host' };

export interface Life {
  readonly project: Project;
  /** The first is a release, and at most one is a restart of the host. */
  readonly steps: readonly Step[];
}

const editedSources = ['./app.conf', './site', './data', './password.txt'];

/** Notes its user and directory in `/dev/shm`, and then whether it has failed. */
const healthcheck = {
  test: [
    'CMD-SHELL',
    'echo $$(id -u) $$PWD $$SERVICE >/dev/shm/checked; if [ -e /dev/shm/sick ]; then touch /dev/shm/failed; exit 1; fi; [ -p /dev/shm/requests ]',
  ],
  interval: '8s',
  start_period: '2m',
  retries: 1,
};

/** How a service mounts a path of the project, or `undefined` if it does not. */
export function accessTo(source: string, service: Service): 'ro' | 'rw' | undefined {
  if (source === './password.txt') return service['secrets'] === undefined ? undefined : 'ro';
  const mount = service.volumes.filter((one) => typeof one === 'string').find((one) => one.startsWith(`${source}:`));
  if (mount === undefined) return undefined;
  return mount.endsWith(':ro') ? 'ro' : 'rw';
}

class Drawer {
  readonly #random: Random;

  constructor(seed: number) {
    this.#random = seededRandom(seed);
  }

  life(): Life {
    const project = this.#project();
    const steps: Step[] = [{ kind: 'release', project }];
    const restartAt = this.#chance(0.4) ? this.#oneOf(1, 2) : undefined;
    let current = project;
    for (let index = 0; index < 3; index++) {
      const drawn = index === restartAt ? [{ kind: 'restart of the host' } as const] : this.#steps(current);
      steps.push(...drawn);
      current = drawn.find((step) => step.kind === 'release')?.project ?? current;
    }
    return { project, steps };
  }

  #chance(share: number): boolean {
    return this.#random.next() < share;
  }

  #oneOf<const T>(...choices: readonly T[]): T {
    return pick(this.#random, choices);
  }

  /** One of the choices, or mostly nothing. */
  #maybe<const T>(share: number, ...choices: readonly T[]): T[] {
    return this.#chance(share) ? [pick(this.#random, choices)] : [];
  }

  #project(): Project {
    const services: Record<string, Service> = {};
    for (const name of ['db', 'web', 'My_Worker'].slice(0, this.#oneOf(1, 1, 1, 2, 2, 2, 2, 3)))
      services[name] = this.#service(name, services['db']);
    const owner = this.#oneOf([0, 0], [1_000, 1_000], [1_000, 1_000], [1_234, 2_345]);
    return { services, owner, umask: this.#oneOf(0o022, 0o022, 0o002, 0o077), hasPhoto: this.#chance(0.2) };
  }

  #service(name: string, db: Service | undefined): Service {
    const restart = this.#oneOf('always', 'always', 'unless-stopped', 'unless-stopped', 'on-failure', 'on-failure:2', 'no', '');
    const isChecked = this.#chance(name === 'db' ? 0.3 : 0.05);
    const waits = db?.['healthcheck'] !== undefined;
    const networks = waits ? db.networks : this.#networks(name);
    const readOnly = this.#chance(0.15);
    const token = this.#oneOf({ source: 'token' }, { source: 'token', uid: '1234', gid: '2345', mode: 0o400 });
    // Compose copies such a secret or config into the container, which fails with `read_only`, or with a user under Docker 20.10.
    const hasCopies = !readOnly && this.#chance(0.2);
    const image = this.#oneOf(plainImage, plainImage, declaringImage);
    return {
      image: hasCopies ? plainImage : image,
      ...(restart !== '' && { restart }),
      // Without a port, "no" would make it a task that a release waits for.
      ...((restart === 'no' || this.#chance(0.4)) && { expose: ['8080'] }),
      ...(isChecked && { healthcheck }),
      ...(waits && { depends_on: { db: { condition: 'service_healthy' } } }),
      environment: { SERVICE: name, ...(isChecked && { IS_SLOW: 'yes' }), ...(waits && { WAITS_FOR: 'db' }) },
      networks: waits ? Object.fromEntries(Object.keys(networks).map((network) => [network, {}])) : networks,
      volumes: this.#volumes(name),
      ...(readOnly && { read_only: true }),
      ...(this.#chance(0.15) && { secrets: ['password'] }),
      ...(hasCopies && { secrets: ['password', token], configs: [{ source: 'inline', target: '/etc/app/inline' }] }),
      ...this.#settings(name, hasCopies),
    };
  }

  #networks(name: string): Service['networks'] {
    const names = this.#oneOf(['default'], ['default'], ['default'], ['back'], ['default', 'back']);
    return Object.fromEntries(names.map((network) => [network, { aliases: this.#maybe(0.3, `${name}.${network}.test`) }]));
  }

  #volumes(name: string): Service['volumes'] {
    const bare = { type: 'volume', source: `bare-${name}`, target: '/bare', volume: { nocopy: true } };
    return [
      ...this.#maybe(0.3, 'seed:/seed', 'seed:/seed', 'seed:/seed:ro'),
      ...this.#maybe(0.3, 'state:/state'),
      ...this.#maybe(0.1, bare),
      ...this.#maybe(0.1, '/cache'),
      ...this.#maybe(0.35, './app.conf:/etc/app/app.conf', './app.conf:/etc/app/app.conf:ro'),
      ...this.#maybe(
        0.25,
        './state.ini:/etc/app/state.ini',
        './state.ini:/etc/app/state.ini',
        './state.ini:/etc/app/state.ini:ro',
      ),
      ...this.#maybe(0.3, './site:/site:ro'),
      ...this.#maybe(0.25, './data:/data', './data:/data', './data:/data:ro'),
      ...this.#maybe(0.12, './empty:/empty', './empty:/empty', './empty:/empty:ro'),
      ...this.#maybe(0.08, './missing:/missing'),
    ];
  }

  /** The keys that a later release may change. */
  #settings(name: string, hasCopies: boolean): object {
    const users = ['1000:1000', '1000:1000', '1000', '1234', 'app', 'app:mail', 'root'];
    const ulimits = [{ nofile: { soft: 100, hard: 200 } }, { nofile: 4_096, core: 0 }, { nproc: 5_000 }];
    const drawn = [
      ...this.#maybe(0.5, ...users.map((user) => (hasCopies ? {} : { user }))),
      ...this.#maybe(0.15, { group_add: ['mail', '99'] }, { group_add: ['1000'] }),
      ...this.#maybe(0.15, { working_dir: '/tmp' }, { working_dir: '/bin' }),
      ...this.#maybe(0.15, { hostname: `host-of-${name.toLowerCase().replace('_', '-')}` }),
      ...this.#maybe(0.1, { extra_hosts: ['legacy=192.0.2.7'] }),
      ...this.#maybe(0.1, { entrypoint: [] }, { entrypoint: ['env', 'OVERRIDDEN=yes'] }),
      ...this.#maybe(0.2, { init: true }),
      ...this.#maybe(0.1, { tty: true }, { stdin_open: true }),
      ...this.#maybe(0.2, { stop_signal: 'SIGUSR1' }),
      ...this.#maybe(0.15, { cap_drop: ['ALL'] }, { cap_drop: ['ALL'], cap_add: ['CAP_CHOWN'] }, { cap_add: ['NET_ADMIN'] }),
      ...this.#maybe(0.1, { security_opt: ['no-new-privileges:true'] }),
      ...this.#maybe(0.1, { sysctls: { 'net.ipv4.tcp_keepalive_time': 600 } }),
      ...this.#maybe(0.3, { tmpfs: ['/scratch'] }, { tmpfs: ['/scratch:exec,size=1m,uid=1234,mode=775'] }, { tmpfs: ['/tmp'] }),
      ...this.#maybe(0.1, { shm_size: '128m' }),
      ...this.#maybe(0.4, { mem_limit: '32m' }, { mem_limit: '48m', mem_reservation: '16m' }),
      ...this.#maybe(0.15, { cpus: 1.5 }),
      ...this.#maybe(0.2, { pids_limit: 100 }),
      ...this.#maybe(0.2, ...ulimits.map((one) => ({ ulimits: one }))),
      ...this.#maybe(0.1, { oom_score_adj: 500 }, { oom_score_adj: 1_000 }),
    ];
    return Object.assign({}, ...drawn);
  }

  #steps(project: Project): readonly Step[] {
    const service = pick(this.#random, Object.keys(project.services));
    const own = project.services[service]!;
    const sources = editedSources.filter((source) => Object.values(project.services).some((one) => accessTo(source, one)));
    const times = this.#chance(0.1) ? 5 : 1;
    const choices: (() => readonly Step[])[] = [
      () => [{ kind: 'exit', service, code: 1, times }],
      () => [{ kind: 'exit', service, code: 0, times }],
      () => [{ kind: 'release', project: this.#chance(0.25) ? project : this.#changed(project, service) }],
    ];
    if (own['mem_limit'] !== undefined)
      choices.push(() => [{ kind: 'out of memory', service, process: this.#oneOf('main', 'child', 'child') }]);
    if (own['healthcheck'] !== undefined) choices.push(() => [{ kind: 'failed health check', service }]);
    if (sources.length > 0)
      choices.push(() => [
        { kind: 'edit', source: pick(this.#random, sources) },
        { kind: 'release', project },
      ]);
    return pick(this.#random, choices)();
  }

  #changed(project: Project, name: string): Project {
    const service = project.services[name]!;
    const environment = { ...service.environment, VERSION: `${randomInt(this.#random, 2, 1e6)} $$(PATH) $$$$ \${WORD}` };
    const changed = { ...service, environment, ...(this.#chance(0.5) && this.#settings(name, 'configs' in service)) };
    return { ...project, services: { ...project.services, [name]: changed } };
  }
}

export function drawLife(seed: number): Life {
  return new Drawer(seed).life();
}
