import { InheritedInFlight } from '@batonmq/broker/internals';
import { repeatedIn, runProxied } from '../support/proxied-run';

/** The bug shows only if the master fails while a batch is in flight, as it does with this seed. */
const SEED = 2;

afterEach(() => jest.restoreAllMocks());

it("detects a new master that redelivers the previous master's last batch", async () => {
  expect(repeatedIn(await runProxied(SEED, 1))).toEqual([]);
  jest
    .spyOn(InheritedInFlight.prototype, 'filter')
    .mockImplementation((_topic, _group, _queueId, _from, filter) => filter);
  expect(repeatedIn(await runProxied(SEED, 1))).not.toEqual([]);
});
