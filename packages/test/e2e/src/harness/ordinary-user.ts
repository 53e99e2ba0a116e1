import { dirname } from 'node:path';
import { checkout } from './checkout.js';
import { output, run } from './command.js';

/** An unprivileged user account on this machine. Creating one requires root. */
export class OrdinaryUser {
  readonly name: string;

  private constructor(name: string) {
    this.name = name;
  }

  static async make(name: string): Promise<OrdinaryUser> {
    await run('userdel', ['--remove', name]); // remove the account if a killed test left it behind
    await output('useradd', ['--create-home', '--base-dir', '/tmp', '--shell', '/bin/sh', name]);
    const ranges = await output('sh', ['-c', `grep -c "^${name}:" /etc/subuid /etc/subgid || true`]);
    if (!/subuid:[1-9]/.test(ranges))
      await output('usermod', ['--add-subuids', '700000-765535', '--add-subgids', '700000-765535', name]);
    return new OrdinaryUser(name);
  }

  /** Makes this user the owner of a directory, recursively. */
  async own(folder: string): Promise<void> {
    await output('chown', ['-R', `${this.name}:`, folder]);
  }

  /**
   * The command line that runs a program of the checkout as this user. The checkout is
   * bind-mounted, since its parent directories may be inaccessible to other users.
   */
  command(program: string): readonly string[] {
    const script =
      'mount --bind "$1" /mnt && shift && user=$1 && shift && exec setpriv --reuid "$user" --regid "$user" --init-groups --reset-env "$@"';
    return [
      'unshare',
      '--mount',
      '/bin/sh',
      '-c',
      script,
      'sh',
      checkout,
      this.name,
      program.replace(dirname(`${checkout}x`), '/mnt'),
    ];
  }

  async remove(): Promise<void> {
    await output('userdel', ['--remove', this.name]);
  }
}
