import { durabilityAdvice } from './durability-advice';

const DEFAULTS = { allAckInSyncStateSet: false, inSyncReplicas: 1, minInSyncReplicas: 1 };

it.each([
  [1, {}, []],
  [2, {}, ['allAckInSyncStateSet=true']],
  [2, { allAckInSyncStateSet: true }, []],
  [3, {}, ['allAckInSyncStateSet=true', 'minInSyncReplicas=2']],
  [3, { allAckInSyncStateSet: true }, ['minInSyncReplicas=2']],
  [3, { minInSyncReplicas: 2 }, ['allAckInSyncStateSet=true']],
  [3, { allAckInSyncStateSet: true, minInSyncReplicas: 2 }, []],
  [3, { inSyncReplicas: 2 }, []],
])('advises %i replicas with %j to set %j', (replicas, keys, advice) => {
  expect(durabilityAdvice({ ...DEFAULTS, ...keys }, replicas)).toEqual(advice);
});
