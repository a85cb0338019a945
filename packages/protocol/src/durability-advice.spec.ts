import { durabilityAdvice } from './durability-advice';

const ONE_COPY = { allAckInSyncStateSet: false, inSyncReplicas: 1 };

it.each([
  [1, {}, []],
  [2, {}, ['allAckInSyncStateSet=true']],
  [2, { allAckInSyncStateSet: true }, []],
  [3, {}, ['allAckInSyncStateSet=true']],
  [3, { allAckInSyncStateSet: true }, []],
  [3, { inSyncReplicas: 2 }, []],
])('advises %i replicas with %j to set %j', (replicas, keys, advice) => {
  expect(durabilityAdvice({ ...ONE_COPY, ...keys }, replicas)).toEqual(advice);
});
