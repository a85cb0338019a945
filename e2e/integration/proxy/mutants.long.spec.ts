import { InheritedInFlight } from '@batonmq/broker-pop/internals';
import { repeatedIn, runProxied } from '../support/proxied-run';

afterEach(() => jest.restoreAllMocks());

it("detects a new master that redelivers the previous master's last batch", async () => {
  jest
    .spyOn(InheritedInFlight.prototype, 'filter')
    .mockImplementation((_topic, _group, _queueId, _from, filter) => filter);
  expect(repeatedIn(await runProxied(1, 1))).not.toEqual([]);
});
