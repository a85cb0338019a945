import assert from 'node:assert/strict';
import { test } from 'node:test';
import { largeStoreSection } from './report.mjs';

test('the table of the large store shows losses, the ratio of CPU time and failed sends', () => {
  const sides = {
    BatonMQ: {
      'lagging consumer': { perSecond: 100, sendP99Ms: 5, cpuUs: 30, failedSends: 2 },
      failover: { seconds: 0.5 },
    },
    RocketMQ: { 'lagging consumer': { perSecond: 200, sendP99Ms: 9, cpuUs: 20, failedSends: 0 } },
  };
  const text = largeStoreSection({ environment: { commit: 'abc', cores: 2 }, node: '24', gib: 10, sides });
  assert.match(text, /16 queues \| 100 messages\/s \| 5 ms \| \*\*200 messages\/s\*\* \| 9 ms \| 1\.5 \|/);
  assert.match(text, /that slave \| 0\.5 s( \| ){4} \|$/m);
  assert.match(text, /Failed sends:\*\* 2 on BatonMQ \(a lagging consumer of 16 queues\)\./);
});
