// @test tier=release cluster=small

import { testRepetitions } from './repeat.js';
import { storeHost } from './scenarios.js';

testRepetitions(storeHost);
