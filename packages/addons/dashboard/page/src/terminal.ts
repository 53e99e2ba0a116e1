import { Terminal } from '@xterm/xterm';
import { ApiError, apiText, socket } from './api/api.ts';
import { theme } from './shell/theme.ts';

const protocol = 'v5.channel.k8s.io';
/** The exec protocol's channels. The first byte of each message is its channel. */
const channel = { stdin: 0, stdout: 1, stderr: 2, status: 3, resize: 4 } as const;

const query = new URLSearchParams(location.search);
const isDark = theme.value === 'system' ? matchMedia('(prefers-color-scheme: dark)').matches : theme.value === 'dark';
const terminal = new Terminal({
  cursorBlink: true,
  fontSize: 13,
  theme: isDark
    ? { background: '#16191d' }
    : { background: '#ffffff', foreground: '#1c1f23', cursor: '#1c1f23', selectionBackground: '#b5d3ff' },
});
const place = document.body;
terminal.open(place);

const command = new URLSearchParams({ container: query.get('container') ?? '', stdin: 'true', stdout: 'true', tty: 'true' });
for (const word of ['/bin/sh', '-c', 'command -v bash >/dev/null && exec bash || exec sh']) command.append('command', word);
const [namespace, pod] = ['namespace', 'pod'].map((name) => encodeURIComponent(query.get(name) ?? ''));
const path = `/api/v1/namespaces/${namespace}/pods/${pod}/exec?${command}`;
const opened = socket(`/k8s${path}`, [protocol]);
let stage: 'opening' | 'open' | 'ended' = 'opening';

function send(kind: number, text: string): void {
  const bytes = new TextEncoder().encode(text);
  const message = new Uint8Array(bytes.length + 1);
  message[0] = kind;
  message.set(bytes, 1);
  if (opened.readyState === WebSocket.OPEN) opened.send(message);
}

/** Resizes the terminal to fill the window, using the cell size that xterm.js has rendered. */
function fit(): void {
  const screen = place.querySelector('.xterm-screen');
  if (screen === null) return;
  const { width, height } = screen.getBoundingClientRect();
  const columns = Math.floor((innerWidth - 20) / (width / terminal.cols));
  const rows = Math.floor((innerHeight - 8) / (height / terminal.rows));
  if (columns > 1 && rows > 1) terminal.resize(columns, rows);
}

function tell(text: string): void {
  terminal.write(`\r\n${text.replace(/\.?\s*$/, '.')} Select Reconnect for a new shell.\r\n`);
}

/** Browsers hide why a WebSocket was rejected, so repeat the request over HTTP for the error. */
async function rejectionText(): Promise<string> {
  const failure = await apiText(path).catch((error: unknown) => error);
  // A request that would be accepted now fails only because it is no WebSocket.
  const isReason = failure instanceof ApiError && !/upgrade request required/i.test(failure.message);
  return isReason ? `The terminal did not open: ${failure.message}` : 'The terminal did not open';
}

opened.onopen = () => {
  stage = 'open';
  fit();
  send(channel.resize, JSON.stringify({ Width: terminal.cols, Height: terminal.rows }));
  terminal.focus();
};
opened.onmessage = ({ data }: MessageEvent<ArrayBuffer>) => {
  const bytes = new Uint8Array(data);
  if (bytes[0] === channel.stdout || bytes[0] === channel.stderr) terminal.write(bytes.subarray(1));
  if (bytes[0] === channel.status) {
    const status = JSON.parse(new TextDecoder().decode(bytes.subarray(1))) as { status: string; message?: string };
    stage = 'ended';
    tell(status.status === 'Success' ? 'The shell has ended' : `The shell has ended: ${status.message}`);
  }
};
opened.onclose = async () => {
  if (stage === 'opening') tell(await rejectionText());
  if (stage === 'open') tell('The connection was lost');
};
terminal.onData((text) => send(channel.stdin, text));
terminal.onResize(({ cols, rows }) => send(channel.resize, JSON.stringify({ Width: cols, Height: rows })));
addEventListener('resize', fit);
addEventListener('focus', () => terminal.focus());
