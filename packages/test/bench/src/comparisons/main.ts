import { Command } from 'commander';
import { runProgram } from '../support/cleanup.js';
import { apiComparisons } from './api/commands.js';
import { compareControllers } from './controllers/command.js';
import { compareKubelets } from './kubelets/command.js';
import { compareRelease } from './release/command.js';

const program = new Command('pnpm compare').description(
  'Give Flotilla and Kubernetes, or a release, the same input. Prints each kind of difference once, and exits with 1 if there is one.',
);
for (const command of [...apiComparisons, compareControllers, compareKubelets, compareRelease]) program.addCommand(command);
await runProgram(() => program.parseAsync());
