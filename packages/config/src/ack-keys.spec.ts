import { effectiveAcks, hasDefaultAcks } from './ack-keys';

it.each([
  [{}, true, true],
  [{ haContinueWhenCutOff: false }, true, true],
  [{ allAckInSyncStateSet: true }, true, false],
  [{ allAckInSyncStateSet: true, inSyncReplicas: 2 }, true, false],
  [{ allAckInSyncStateSet: false }, false, false],
  [{ inSyncReplicas: 1 }, false, false],
  [{ haContinueWhenCutOff: true }, false, false],
  [{ enableControllerMode: false }, false, false],
])('with %j, a send waits for all members: %s, by default: %s', (given, waitsForAll, isDefault) => {
  const keys = { enableControllerMode: true, ...given };
  expect([effectiveAcks(keys).allAckInSyncStateSet, hasDefaultAcks(keys)]).toEqual([waitsForAll, isDefault]);
});
