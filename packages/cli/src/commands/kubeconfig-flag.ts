import type { Command } from 'commander';

/** The flag of every command that calls the API. */
export function addKubeconfigFlag(command: Command): void {
  command.option('--kubeconfig <file>', 'kubeconfig file, which may be that of any cluster');
}
