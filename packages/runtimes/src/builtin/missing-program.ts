import { describeSpawnError } from '../local/spawn-error.js';
import { type ExecResult, RuntimeError } from '../runtime.js';
import { complaint } from './seccomp/filter-program.js';

const codes = new Map([
  [126, 'EACCES'],
  [127, 'ENOENT'],
]);

const complaints = ['/dev/.init/env: ', complaint];

/** What starts commands in a container (`launch/exec.sh`) says on their own stderr when there is no such program. @throws RuntimeError then */
export function withProgram([file = '']: readonly string[], result: ExecResult): ExecResult {
  const code = codes.get(result.exitCode ?? 0);
  if (code === undefined || !complaints.some((one) => result.stderr.startsWith(one))) return result;
  throw new RuntimeError(describeSpawnError(file, { code, message: result.stderr }));
}
