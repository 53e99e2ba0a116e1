/** Projects that must look the same from inside under Docker Compose and under Flotilla, with what `drawn-projects` does not draw. */

export interface ComparedProject {
  readonly name: string;
  /** By their paths. One that ends in `.sh` is executable. */
  readonly files: Readonly<Record<string, string>>;
  /** What a second release changes. */
  readonly changes?: Readonly<Record<string, string>>;
  /** Shell scripts by service, each with a pattern that shows that its output under Docker is what the project is about. */
  readonly probes: readonly (readonly [service: string, script: string, expected: RegExp])[];
}

export const plainImage = 'localhost/plain:1';
/** Declares a volume, a health check, an entrypoint and a stop signal. */
const declaringImage = 'localhost/declaring:1';

export const dockerfiles: Readonly<Record<string, string>> = {
  [plainImage]: `FROM scratch
COPY busybox /
ENV PATH=/bin FROM_IMAGE=yes
RUN echo app:x:1234:2345::/home/app:/bin/sh >>/etc/passwd && printf 'root:x:0:\\napp:x:2345:\\nmail:x:8:\\nteam:x:77:app\\n' >/etc/group \\
 && mkdir -p -m 1777 /tmp && mkdir -p /seed/sub /hidden && echo one >/seed/file && echo two >/seed/sub/file && ln -s file /seed/link \\
 && echo image >/hidden/file && chown -R 1234:2345 /seed && chmod 750 /seed && chmod 600 /seed/file
CMD ["sh", "-c", "trap exit TERM; sleep 999 & wait"]`,
  [declaringImage]: `FROM ${plainImage}
VOLUME /seed
HEALTHCHECK --interval=1s CMD test -e /tmp/healthy
ENTRYPOINT ["env", "ENTERED=yes"]
CMD ["sh", "-c", "trap exit TERM; sleep 999 & wait", "image-command"]`,
};

const idle = 'trap exit TERM; sleep 999 & wait';
/** Each engine chooses the host name. A shell adds the others. */
const environment = "tr '\\0' '\\n' </proc/1/environ | grep -v '^HOSTNAME=' | sort";
const commandLine = "tr '\\0' '|' </proc/1/cmdline";
const identity = "grep -E '^(Uid|Gid|CapBnd|NoNewPrivs|Seccomp):' /proc/1/status; id -G | tr ' ' '\\n' | sort -u";
const tree = (path: string) => `cd ${path}; find . | sort | xargs stat -c '%N %F %a %u:%g'; find . -type f | sort | xargs cat`;
const files = (path: string) => `cd ${path}; find . | sort | xargs stat -c '%N %F'; find . -type f | sort | xargs cat`;
const fetch = (address: string) => `timeout 3 wget -qO- http://${address}/ 2>/dev/null || echo unreachable`;
const serve = (text: string, port: number) => `mkdir -p /tmp/w; echo ${text} >/tmp/w/index.html; httpd -p ${port} -h /tmp/w`;

const processes: ComparedProject = {
  name: 'processes',
  files: {
    '.env': "PASSWORD='pa$$word $(PATH)'\n",
    'more.env': 'FROM_FILE=yes\nOVERRIDDEN=no\n',
    'compose.yaml': `
services:
  named:
    image: ${plainImage}
    user: app
    group_add: [mail, 99]
    working_dir: /seed
    hostname: named.example.com
    extra_hosts: ["legacy=192.0.2.7"]
    env_file: more.env
    environment:
      OVERRIDDEN: "yes"
      LITERAL: $$(PATH) $$$$ $$HOME
      EMPTY: ""
      LINES: "one\\ntwo"
      "Logging:Level": debug
      PASSWORD:
    command: [sh, -c, "${idle}", "$$(PATH)", "$$$$", "", "--password=\${PASSWORD}"]
    healthcheck: { test: [CMD, sh, -c, 'echo "$$0" >/tmp/checked', "\${PASSWORD}"], interval: 1s }
  numeric:
    image: ${declaringImage}
    user: "1234:8"
    entrypoint: []
    healthcheck: { disable: true }
  entered:
    image: ${declaringImage}
    command: sh -c 'touch /tmp/healthy; ${idle}' "two words"
`,
  },
  probes: [
    ['named', environment, /FROM_FILE=yes.*LITERAL=\$\(PATH\) \$\$ \$HOME\nLogging:Level=debug.*PASSWORD=pa\$\$word/s],
    ['named', commandLine, /\|\$\(PATH\)\|\$\$\|\|--password=pa\$\$word \$\(PATH\)\|$/],
    ['named', identity, /Uid:\t1234.*\n77\n8\n99/s],
    [
      'named',
      'readlink /proc/1/cwd; hostname; grep legacy /etc/hosts; cat /tmp/checked',
      /^\/seed\nnamed\.example\.com\n192.*pa\$\$word/s,
    ],
    ['named', 'ls /run/secrets /var/run/secrets 2>&1 || :', /No such file/],
    ['numeric', `${commandLine}; ${environment}`, /image-command\|FROM_IMAGE/],
    ['entered', `${commandLine}; ${environment}`, /two words\|ENTERED=yes/],
  ],
};

const networks: ComparedProject = {
  name: 'networks',
  files: {
    '.env': 'VERSION=1\n',
    'compose.yaml': `
services:
  proxy:
    image: ${plainImage}
    networks: [front]
    depends_on: [My_App]
    links: ["My_App:linked"]
  My_App:
    image: ${plainImage}
    container_name: the_app
    networks: { front: { aliases: [app.internal] }, back: }
    command: sh -c '${serve('app', 7001)}; httpd -p $$(ping -c1 the_app | grep -Eom1 "([0-9]+\\.){3}[0-9]+"):7002 -h /tmp/w; ${idle}'
  db:
    image: ${plainImage}
    networks: [back]
    expose: ["7003"]
    command: sh -c '${serve('db', 7003)}; hostname >/tmp/w/host; echo $COMPOSE_PROJECT_NAME >/tmp/w/project; httpd -p 7004 -h /tmp/w; ${idle}'
networks: { front: {}, back: { internal: true } }
`,
  },
  probes: [
    ['proxy', ['My_App:7001', 'the_app:7001', 'app.internal:7002', 'linked:7001'].map(fetch).join('; '), /^(app\n){4}$/],
    ['My_App', ['db:7003', 'db:7004', 'My_App:7001'].map(fetch).join('; '), /^db\ndb\napp\n$/],
    ['proxy', fetch('db:7003'), /^unreachable/],
    ['My_App', fetch('$(wget -qO- http://db:7003/host):7003'), /^db\n$/],
    ['My_App', fetch('$(wget -qO- http://db:7003/project)-db-1:7003'), /^db\n$/],
  ],
};

const record = (text: string) => `echo ${text} >>/log/order`;
const data: ComparedProject = {
  name: 'data',
  files: {
    '.env': 'VERSION=1\nTOKEN=from-a-variable\n',
    'app.conf': 'first\n',
    'conf.d/a.conf': 'a\n',
    'conf.d/sub/run.sh': '#!/bin/sh\necho ran\n',
    'password.txt': 'from-a-file',
    Dockerfile: `FROM ${plainImage}\nCOPY app.conf /built\n`,
    'compose.yaml': `
x-version: &version { environment: { VERSION: $VERSION } }
services:
  app:
    <<: *version
    build: .
    depends_on: { migrate: { condition: service_completed_successfully }, db: { condition: service_healthy } }
    command: sh -c '${record('app-$$VERSION')}; echo $$VERSION >>/uploads/all; echo $$VERSION >>/anonymous/all; ${idle}'
    volumes:
      - log:/log
      - named:/seed
      - { type: volume, source: bare, target: /hidden, volume: { nocopy: true } }
      - /anonymous
      - ./uploads:/uploads
      - ./app.conf:/etc/app.conf
      - ./conf.d:/etc/conf.d:ro
    secrets: [password, { source: token, target: api-token, mode: 0o400 }]
    configs: [{ source: inline, target: /etc/inline }]
  migrate:
    <<: *version
    image: ${plainImage}
    depends_on: { db: { condition: service_healthy } }
    command: sh -c 'sleep 1; ${record('migrate-$$VERSION')}'
    volumes: [log:/log]
  db:
    <<: *version
    image: ${declaringImage}
    stop_signal: SIGUSR1
    command: sh -c 'trap "${record('stopped-$$VERSION')}; exit" USR1; sleep 2; echo $$VERSION >>/seed/file; ${record('db-$$VERSION')}; touch /tmp/healthy; sleep 999 & wait'
    volumes: [log:/log]
volumes: { log: {}, named: {}, bare: {} }
secrets: { password: { file: ./password.txt }, token: { environment: TOKEN } }
configs: { inline: { content: "version $VERSION, $$5" } }
`,
  },
  changes: { '.env': 'VERSION=2\nTOKEN=from-a-variable\n', 'app.conf': 'second\n', 'conf.d/b.conf': 'b\n' },
  probes: [
    ['app', 'cat /log/order', /^db-1\nmigrate-1\napp-1\n(stopped-1\ndb-2\nmigrate-2\napp-2\n)?$/],
    ['app', tree('/seed'), /'\.' directory 750 1234:2345|\. directory 750 1234:2345/],
    ['db', tree('/seed'), /one\n1\n(2\n)?two/],
    ['app', 'ls -A /hidden; cat /uploads/all /anonymous/all', /^(1\n1\n|1\n2\n1\n2\n)$/],
    [
      'app',
      `cat /built /etc/app.conf /etc/inline; ${files('/etc/conf.d')}; ./sub/run.sh; touch new 2>&1 || :`,
      /\$5.*ran\n.*Read-only/s,
    ],
    ['app', `${files('/run/secrets')}; stat -c %a api-token`, /from-a-variablefrom-a-file400/],
  ],
};

export const comparedProjects: readonly ComparedProject[] = [processes, networks, data];
