import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isolatedNetwork, program } from '@flotilla/testing';
import { type ComposeSettings, type ContainerConfig, type ContainerSecurity, StopDeadline } from '../../runtime.ts';
import { logTexts, pod, run, shell, untilLog } from '../../testing/runtime-contract.ts';
import { type EngineTest, outputWith } from './subject.ts';

/** Registers the tests of the settings that only Compose pods have. */
export function composeSuite(test: EngineTest): void {
  test('a Compose user and its groups are looked up in the image, within the security context', async (subject) => {
    const idsOf = (compose: ComposeSettings, security: Partial<ContainerSecurity> = {}) =>
      outputWith(subject, 'echo $(id -u) $(id -G)', { compose, security: { ...shell(subject, '').security, ...security } });
    assert.deepEqual(await idsOf({ user: 'ada' }, { runAsNonRoot: true }), ['1000 1001 2000']);
    assert.deepEqual(await idsOf({ user: 'ada:ada' }), ['1000 1001']);
    assert.deepEqual(await idsOf({ user: 'root', groups: ['pilots', '77'] }, { runAsUser: 5 }), ['5 0 77 2000']);

    await assert.rejects(idsOf({ user: 'root' }, { runAsNonRoot: true }), /runAsNonRoot/);
    await assert.rejects(idsOf({ user: '4294967295' }, { runAsNonRoot: true }), /too large/);
    await assert.rejects(idsOf({ groups: ['none'] }), /unable to find group none/);
  });

  test("only a Compose container has Docker's /.dockerenv and /etc/mtab", async (subject) => {
    const script = 'ls /.dockerenv 2>/dev/null; readlink /etc/mtab; echo end';
    assert.deepEqual(await outputWith(subject, script, { compose: {} }), ['/.dockerenv', '/proc/mounts', 'end']);
    assert.deepEqual(await outputWith(subject, script, {}), ['end']);
  });

  test("a Compose stop signal replaces the image's", async (subject) => {
    const script = 'trap "echo quit; exit" QUIT; echo up; while :; do sleep 0.1; done';
    const config = { ...shell(subject, script), compose: { stopSignal: 'SIGQUIT' } };
    const id = await run(subject, config);
    await untilLog(subject, config, 'up');
    await subject.runtime.stopContainer(id, new StopDeadline(subject.clock.monotonicMs() + 20_000));
    assert.deepEqual(await logTexts(subject, config), ['up', 'quit']);
    await assert.rejects(outputWith(subject, 'true', { compose: { stopSignal: 'SIGNONE' } }), /"SIGNONE" is not a signal/);
  });

  test('an empty volume is filled from the image, also behind a symlink and a read-only mount', async (subject) => {
    const files = [
      { path: '/srv', folderMode: 0o750 },
      { path: '/srv/page', text: 'hello\n' },
      { path: '/www', linkTo: '/srv' },
    ];
    const image = await subject.addImage(files, {});
    const fill = ['/www', '/missing'];
    const mounts = [...fill, '/bin/../run'].map((containerPath, i) => ({
      hostPath: join(subject.dir, `v${i}`),
      containerPath,
      readOnly: true,
    }));
    for (const { hostPath } of mounts) await mkdir(hostPath, 0o700);
    const script = 'cat /www/page; stat -c %a /srv /missing /run';
    assert.deepEqual(await outputWith(subject, script, { image, mounts, compose: { fill } }), ['hello', '750', '700', '700']);
    assert.deepEqual(await readdir(join(subject.dir, 'v0')), ['page']);
  });

  test('ulimits apply, also an unlimited one', async (subject) => {
    const compose: ComposeSettings = { ulimits: { nofile: [100, 200], stack: [-1, -1] } };
    assert.deepEqual(await outputWith(subject, 'ulimit -Sn; ulimit -Hn; ulimit -s', { compose }), ['100', '200', 'unlimited']);
  });

  test('a tmpfs replaces the mount at its path, with its options', async (subject) => {
    const hostPath = join(subject.dir, 'old');
    await mkdir(join(hostPath, 'left'), { recursive: true });
    const compose = { tmpfs: { '/cache': ['size=1m', 'mode=750', 'exec'], '/new/plain': [] } };
    const mounts = [{ hostPath, containerPath: '/cache', readOnly: false }];
    const script = 'ls /cache; stat -c %a /cache /new/plain /new; grep -E " /(cache|new/plain) " /proc/mounts | sort';
    const output = (await outputWith(subject, script, { compose, mounts })).join('\n');
    assert.match(output, /^750\n1777\n755\ntmpfs \/cache tmpfs rw,nosuid,nodev,relatime,size=1024k.*\n.* rw,nosuid,nodev,noexec/);
  });

  test("a container's files survive its restart, a failed creation and a new sandbox, but its tmpfs does not", async (subject) => {
    const { runtime } = subject;
    const script = 'for dir in "" /cache /dev/shm; do echo -n x >>$dir/runs; echo $(cat $dir/runs); done; echo done';
    const configOf = (attempt: number, keepsFiles = true) => {
      const plain = shell(subject, `{ ${script}; } 2>/dev/null`);
      return { ...plain, attempt, logPath: `${plain.logPath}.${attempt}`, compose: { keepsFiles, tmpfs: { '/cache': [] } } };
    };
    const outputIn = async (sandboxId: string, config: ContainerConfig) => {
      const id = await runtime.createContainer(sandboxId, config);
      await runtime.startContainer(id);
      await untilLog(subject, config, 'done');
      await runtime.stopContainer(id, new StopDeadline(0));
      return (await logTexts(subject, config)).join(' ');
    };

    const first = await runtime.runPodSandbox(pod('a'));
    assert.equal(await outputIn(first.id, configOf(0)), 'x x x done');
    await assert.rejects(runtime.createContainer(first.id, { ...configOf(1), envs: [{ name: 'A', value: '\0' }] }), /NUL/);
    assert.equal(await outputIn(first.id, configOf(1)), 'xx x x done');
    await runtime.stopPodSandbox(first.id);
    const second = await runtime.runPodSandbox(pod('a'));
    assert.equal(await outputIn(second.id, configOf(2)), 'xxx x x done');
    assert.equal(await outputIn(second.id, configOf(3, false)), 'x x x done');
  });

  test(
    "Docker's DNS address answers again after the kubelet has restarted, and leaves port 53 to the service",
    async (subject, t) => {
      const node = '169.254.1.1';
      const dns = { servers: [node], searches: ['shop'], options: [] };
      const sandbox = await subject.runtime.runPodSandbox({ ...pod('a'), dns, hasDockerDns: true });
      const server = createSocket('udp4').bind(53, node);
      t.after(() => server.close());
      server.on('message', (query, { port, address }) => {
        const answer = Buffer.from([0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 30, 0, 4, 10, 96, 0, query.includes('shop') ? 7 : 8]);
        const response = Buffer.concat([query, answer]);
        response.writeUInt16BE(0x8180, 2);
        response.writeUInt16BE(1, 6);
        server.send(response, port, address);
      });

      const runtime = await subject.reopen();
      const lookUp = 'until nslookup -type=a db. 127.0.0.11 2>&1 | grep 10.96; do sleep 0.1; done';
      const config = shell(subject, `httpd -p 53 && ${lookUp}; sleep 60`);
      await runtime.startContainer(await runtime.createContainer(sandbox.id, config));
      await untilLog(subject, config, 'Address: 10.96.0.7');
    },
    isolatedNetwork,
    program('nft'),
  );

  test('hidden arguments outlive the kubelet, and stay out of the status', async (subject) => {
    const hiddenArguments = { FLOTILLA_ARGUMENT_0: 'hunter"2' };
    const sandbox = await subject.runtime.runPodSandbox(pod('a'));
    const id = await subject.runtime.createContainer(sandbox.id, {
      ...shell(subject, ''),
      command: ['hunter"2'],
      hiddenArguments,
    });
    await assert.rejects(
      subject.runtime.startContainer(id),
      ({ message }) => message.includes('***') && !message.includes('hunter'),
    );

    const runtime = await subject.reopen();
    assert.deepEqual(runtime.hiddenArgumentsOf?.(id), hiddenArguments);
    assert.doesNotMatch(JSON.stringify(await runtime.containerStatus(id)), /hunter/);
  });
}
