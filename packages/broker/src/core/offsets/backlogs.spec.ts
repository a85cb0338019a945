import { silentLog } from '@batonmq/host';
import type { Payer } from '@batonmq/remoting/internals';
import { PopSubscriptions } from '../clients/pop-subscriptions';
import { Backlogs } from './backlogs';

/** A broker without groups. Its topic has 1,000 queues, of which the first `used` have two messages each. */
function brokerWith(used: number) {
  const warn = jest.fn();
  const host = { clock: { monotonicMs: () => 0, wallMs: () => 0 }, log: { ...silentLog, warn } };
  const popSubscriptions = new PopSubscriptions(host, () => undefined);
  const core = {
    popSubscriptions,
    clients: { reportedGroup() {}, reportedGroups: () => [] },
    groups: { get() {} },
    offsets: { all: () => [], width: () => 0 },
    topics: { get: () => ({ readQueueNums: 1000 }) },
    queues: { minOffsetInQueue: () => 0 },
    store: { maxOffsetInQueue: (_topic: string, id: number) => (id < used ? 2 : 0) },
  };
  const listed = (): [pairs: number, unlistedMessages: number] => {
    const backlogs = new Backlogs(core as never);
    return [[...backlogs.all()].length, backlogs.unlistedMessages];
  };
  return { popSubscriptions, listed, warn };
}

it.each([
  [1, [12_000, 0]],
  [5, [10_000, 20_000]],
])('accounts for every message of 12,000 missing groups with a backlog in %i queues', (used, expected) => {
  const { popSubscriptions, listed } = brokerWith(used);
  const payer = { reserve: () => ({ release() {} }) } as unknown as Payer;
  for (let i = 0; i < 12_000; i++) popSubscriptions.report({ id: 1 } as never, `group${i}`, ['Orders'], payer);
  expect(listed()).toEqual(expected);
});

it.each([
  [10_000, 0],
  [10_002, 1],
])('with the rejected pops of %i groups, logs %i warnings that it omits some', (groups, warnings) => {
  const { popSubscriptions, listed, warn } = brokerWith(1);
  for (let i = 0; i < groups; i++) popSubscriptions.requested('Orders', `group${i}`, true);
  expect(listed()).toEqual([10_000, 0]);
  expect(warn).toHaveBeenCalledTimes(warnings);
});
