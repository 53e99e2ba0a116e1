// @test tier=release cluster=small

import { program } from '@flotilla/testing';
import { testRepetitions } from './repeat.js';
import { localCluster } from './scenarios.js';

testRepetitions(localCluster, program('skopeo'));
