// @test tier=release cluster=small

import { testRepetitions } from './repeat.js';
import { setUp } from './scenarios.js';

testRepetitions(setUp);
