import { spawn } from 'node:child_process';
import { RuntimeError } from '../runtime.js';

/**
 * Hands commands to a program on its standard input, all at once.
 * @param name what its complaints begin with
 * @throws RuntimeError with what it says
 */
export function feedProgram([file = '', ...args]: readonly string[], name: string, commands: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = spawn(file, args, { stdio: ['pipe', 'ignore', 'pipe'] });
    let problem = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      problem += text;
    });
    child.once('error', (error) => reject(new RuntimeError(`${file}: ${error.message}`)));
    child.once('close', (code) => (code === 0 ? resolve() : reject(new RuntimeError(`${name}: ${problem.trim()}`))));
    child.stdin.on('error', () => {}); // it ended before it read all: the exit code tells
    child.stdin.end(commands);
  });
}
