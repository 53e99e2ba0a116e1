// @test tier=release cluster=large

import { program } from '@flotilla/testing';
import { testRepetitions } from './repeat.js';
import { severalMachines } from './scenarios.js';

testRepetitions(severalMachines, program('wg'));
