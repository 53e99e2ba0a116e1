// @test tier=release cluster=small

import { program } from '@flotilla/testing';
import { testRepetitions } from './repeat.js';
import { overSsh } from './scenarios.js';

testRepetitions(overSsh, program('ssh', 'sshd'));
