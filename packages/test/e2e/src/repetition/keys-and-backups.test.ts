// @test tier=release cluster=small

import { program } from '@flotilla/testing';
import { testRepetitions } from './repeat.js';
import { keysAndBackups } from './scenarios.js';

testRepetitions(keysAndBackups, program('restic'));
