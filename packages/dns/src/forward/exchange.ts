import { createSocket } from 'node:dgram';
import { isIPv6 } from 'node:net';
import type { Clock } from '@flotilla/base';
import { connectTcp } from '@flotilla/process';
import { decodeMessage, MalformedMessage } from '../wire/decode.js';
import { Deframer, frame } from '../wire/frames.js';
import { flag, type Message, type Question, rcode, rcodeMask } from '../wire/message.js';
import { lowerCase } from '../wire/name.js';
import type { ServerAddress } from './server-address.js';

export interface Request {
  readonly id: number;
  readonly question: Question;
  readonly bytes: Buffer;
}

/** Sends a question to a server and waits for the answer. @throws whatever the network says, or that time is up */
export type Exchange = (server: ServerAddress, request: Request, timeoutMs: number, clock: Clock) => Promise<Message>;

/** Every question has a socket, and so a port, of its own: whoever wants to forge an answer has to guess that too (RFC 5452). */
export const exchangeUdp: Exchange = (server, request, timeoutMs, clock) => {
  const socket = createSocket(isIPv6(server.host) ? 'udp6' : 'udp4');
  const answered = new Promise<Message>((resolve, reject) => {
    socket.on('error', reject);
    socket.on('message', (bytes) => {
      const answer = answerTo(request, bytes);
      if (answer !== undefined) resolve(answer);
    });
    socket.once('connect', () => socket.send(request.bytes, (error) => error && reject(error)));
    socket.connect(server.port, server.host);
  });
  return within(timeoutMs, answered, clock).finally(() => socket.close());
};

export const exchangeTcp: Exchange = async (server, request, timeoutMs, clock) => {
  const beganMs = clock.monotonicMs();
  const socket = await connectTcp(server, timeoutMs, clock);
  const deframer = new Deframer();
  const answered = new Promise<Message>((resolve, reject) => {
    socket.on('error', reject);
    socket.on('end', () => reject(new Error('connection closed without a response')));
    socket.on('data', (chunk: Buffer) => {
      for (const bytes of deframer.push(chunk)) {
        const answer = answerTo(request, bytes);
        if (answer !== undefined) resolve(answer);
      }
    });
    socket.write(frame(request.bytes));
  });
  const leftMs = Math.max(0, beganMs + timeoutMs - clock.monotonicMs());
  return within(leftMs, answered, clock).finally(() => socket.destroy());
};

/** @throws when time is up */
function within<T>(timeoutMs: number, result: Promise<T>, clock: Clock): Promise<T> {
  return new Promise((resolve, reject) => {
    const cancel = clock.after(timeoutMs, () => reject(new Error('query timed out')));
    result.then(resolve, reject).finally(cancel);
  });
}

/** @returns undefined for what is no answer to this question; the right one may still come */
function answerTo({ id, question }: Request, bytes: Buffer): Message | undefined {
  try {
    const message = decodeMessage(bytes);
    const [asked] = message.questions;
    if (message.id !== id || (message.flags & flag.response) === 0) return undefined;
    // Who did not understand the question may leave it out.
    if (asked === undefined) return (message.flags & rcodeMask) === rcode.noError ? undefined : message;
    return asked.type === question.type && lowerCase(asked.name) === lowerCase(question.name) ? message : undefined;
  } catch (error) {
    if (error instanceof MalformedMessage) return undefined;
    throw error;
  }
}
