// @test tier=release cluster=small

import { testRepetitions } from './repeat.js';
import { repairs } from './scenarios.js';

testRepetitions(repairs);
