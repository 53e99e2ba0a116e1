// @test tier=release cluster=small

import { testRepetitions } from './repeat.js';
import { dailyUse } from './scenarios.js';

testRepetitions(dailyUse);
