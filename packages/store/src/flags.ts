import { booleanFlag, durationFlag, integerFlag, listFlag } from '@flotilla/process';
import type { Command } from 'commander';
import { requestBytesCeiling, requestBytesMax } from './limits.js';

/** etcd's flags, with etcd's defaults. */
export function addStoreFlags(command: Command): void {
  addMemberFlags(command);
  addClusterFlags(command);
  addTlsFlags(command);
  addTuningFlags(command);
  addSnapshotFlags(command);
  addCorruptionFlags(command);
  addAuthFlags(command);
  addTracingFlags(command);
}

function addMemberFlags(command: Command): void {
  command
    .option('--name <name>', 'human-readable name of this member', 'default')
    .option('--data-dir <dir>', 'path to the data directory (default: <name>.etcd)')
    .option('--listen-client-urls <urls>', 'URLs to listen on for client traffic', 'http://localhost:2379')
    .option('--advertise-client-urls <urls>', 'URLs that clients of the cluster are told (default: those listened on)')
    .option('--listen-peer-urls <urls>', 'URLs to listen on for other members', 'http://localhost:2380')
    .option('--listen-metrics-urls <urls>', 'additional URLs to serve /metrics and /health on');
}

function addClusterFlags(command: Command): void {
  command
    .option('--initial-advertise-peer-urls <urls>', 'URLs that other members find this one at (default: those listened on)')
    .option('--initial-cluster <members>', 'the members to start with: name=url,name=url,…')
    .option('--initial-cluster-state <state>', 'new, or existing to join a cluster that runs', 'new')
    .option('--initial-cluster-token <token>', 'tells clusters with the same addresses apart', 'etcd-cluster');
  booleanFlag(command, 'strict-reconfig-check', 'refuse changes of members that would put the quorum at risk', true);
  booleanFlag(command, 'force-new-cluster', 'go on alone with the data of a cluster whose quorum is lost', false);
}

function addTlsFlags(command: Command): void {
  command
    .option('--cert-file <file>', 'certificate of the client listener')
    .option('--key-file <file>', 'key of the client listener')
    .option('--trusted-ca-file <file>', 'clients need a certificate that this authority signed');
  booleanFlag(command, 'client-cert-auth', 'a client’s certificate names the user', false);
  command
    .option('--peer-cert-file <file>', 'certificate shown to other members')
    .option('--peer-key-file <file>', 'key of that certificate')
    .option('--peer-trusted-ca-file <file>', 'members need a certificate that this authority signed');
  command.option('--tls-min-version <version>', 'minimum TLS version for clients and peers: TLS1.2 or TLS1.3', 'TLS1.2');
  listFlag(command, 'cipher-suites', 'cipher suites for TLS 1.2, by IANA name');
  booleanFlag(command, 'peer-client-cert-auth', 'members need a certificate; --peer-trusted-ca-file alone says so, too', false);
}

function addTuningFlags(command: Command): void {
  integerFlag(command, 'heartbeat-interval', 'milliseconds between heartbeats', 100, { min: 1 });
  integerFlag(command, 'election-timeout', 'milliseconds without a leader before an election', 1_000, { min: 1 });
  integerFlag(command, 'snapshot-count', 'committed entries that trigger a compaction of the log', 10_000, { min: 1 });
  integerFlag(
    command,
    'quota-backend-bytes',
    'size of all remembered changes that raises the alarm NOSPACE (0: 2 GiB, negative: none)',
    0,
  );
  command
    .option('--auto-compaction-mode <mode>', 'periodic or revision', 'periodic')
    .option('--auto-compaction-retention <retention>', 'how much history to keep: 1h, or a number of revisions (0: all)', '0');
  durationFlag(command, 'experimental-watch-progress-notify-interval', 'how often idle watches are told the revision', '10m');
  durationFlag(command, 'watch-progress-notify-interval', 'the same; 0 leaves it to the experimental flag', '0');
  integerFlag(command, 'max-request-bytes', 'largest client request', requestBytesMax, {
    min: 1,
    max: requestBytesCeiling,
  });
}

function addCorruptionFlags(command: Command): void {
  booleanFlag(command, 'experimental-initial-corrupt-check', 'compares data with the other members before serving', false);
  durationFlag(command, 'experimental-corrupt-check-time', 'time between comparisons of the members’ data; 0: none', '0');
  durationFlag(command, 'corrupt-check-time', 'the same; 0 leaves it to the experimental flag', '0');
  listFlag(command, 'feature-gates', 'gates of etcd 3.6: InitialCorruptCheck=true compares data before serving');
}

function addSnapshotFlags(command: Command): void {
  durationFlag(command, 'snapshot-schedule-interval', 'time between snapshots that this member saves by itself; 0: none', '0');
  command.option('--snapshot-schedule-dir <dir>', 'where it saves them; members may share it');
  integerFlag(command, 'snapshot-schedule-retention', 'how many of them are kept there', 7, { min: 1 });
}

function addAuthFlags(command: Command): void {
  command.option('--auth-token <kind>', 'kind of the tokens that users get when they sign in: simple', 'simple');
  integerFlag(command, 'auth-token-ttl', 'seconds that a token lives without being used', 300, { min: 1 });
  integerFlag(command, 'bcrypt-cost', 'work put into hashing a password: each step doubles it', 10, { min: 4, max: 31 });
}

/** Those of etcd 3.6, and what they are called in 3.5. */
function addTracingFlags(command: Command): void {
  booleanFlag(command, 'enable-distributed-tracing', 'sends spans of calls to an OpenTelemetry collector', false);
  command
    .option('--distributed-tracing-address <address>', 'where the collector takes OTLP over gRPC', 'localhost:4317')
    .option('--distributed-tracing-service-name <name>', 'service.name of the spans, the same for all members', 'etcd')
    .option('--distributed-tracing-instance-id <id>', 'service.instance.id of the spans, another for each member', '');
  integerFlag(command, 'distributed-tracing-sampling-rate', 'how many of a million traces that begin here are recorded', 0);
  booleanFlag(command, 'experimental-enable-distributed-tracing', 'the same as --enable-distributed-tracing');
  for (const name of ['address', 'service-name', 'instance-id', 'sampling-rate'])
    command.option(`--experimental-distributed-tracing-${name} <value>`, `the same as --distributed-tracing-${name}`);
}
