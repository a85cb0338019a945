import type { Fault } from '../faults/fault';
import { Disruptions } from './disruptions';
import { GUARANTEES, type Guarantee } from './guarantees';
import { Losses } from './losses';
import { MessageModel } from './message-model';
import type { WrittenRecord } from './written-records';

function setUp() {
  const clock = { ms: 1000 };
  const now = (): number => clock.ms;
  const disruptions = new Disruptions(now);
  const fail = jest.fn();
  const losses = new Losses(disruptions);
  const model = new MessageModel({
    name: 't',
    now,
    disruptions,
    losses,
    fail,
    expiredUntilMs: () => -1,
    note() {},
    eventually() {},
  });
  const group = model.subscribe('g');
  return { clock, disruptions, losses, fail, model, group, deliver: () => group.deliver(Buffer.from('m-0')) };
}

it.each<[Fault['kind'] | undefined, number, boolean]>([
  [undefined, 0, false],
  ['switch', 1000, true],
  ['switch', 3000, false],
  ['kill', 3000, true],
  ['kill', 8000, false],
])('a duplicate after the fault %s, %i ms after the commit, is allowed: %s', (kind, afterMs, isAllowed) => {
  const { clock, disruptions, fail, model, group, deliver } = setUp();
  model.add();
  group.commit(deliver());
  clock.ms += afterMs;
  if (kind !== undefined) disruptions.begin(kind);
  disruptions.masterChanged();
  deliver();
  expect(fail).toHaveBeenCalledTimes(isAllowed ? 0 : 1);
});

it('a promptly committed message is not duplicated while the master stays', () => {
  const { disruptions, fail, model, group, deliver } = setUp();
  disruptions.begin('kill');
  model.add();
  group.commit(deliver());
  deliver();
  expect(fail).toHaveBeenCalledTimes(1);
});

it.each([
  [0, 3],
  [71_000, 0],
])('%i ms after recovery, one fault explains %i duplicates', (afterMs, allowed) => {
  const { clock, disruptions, fail, model, deliver } = setUp();
  model.add();
  deliver();
  disruptions.begin('kill');
  disruptions.recovered();
  clock.ms += afterMs;
  for (let count = 0; count <= allowed; count++) deliver();
  expect(fail).toHaveBeenCalledTimes(1);
});

it('each acknowledgement that a fault made fail explains one more duplicate', () => {
  const { disruptions, fail, model, group, deliver } = setUp();
  model.add();
  disruptions.begin('kill');
  for (let count = 0; count < 5; count++) group.acknowledge(deliver(), false);
  for (let count = 0; count <= 3; count++) deliver();
  expect(fail).not.toHaveBeenCalled();
  deliver();
  expect(fail).toHaveBeenCalledTimes(1);
});

it.each([
  [1000, 6],
  [8000, 3],
])('a second fault, %i ms after the commit of a redelivery, raises the duplicates to %i', (afterMs, allowed) => {
  const { clock, disruptions, fail, model, group, deliver } = setUp();
  model.add();
  for (const waitMs of [0, afterMs]) {
    group.commit(deliver());
    clock.ms += waitMs;
    disruptions.begin('kill');
    disruptions.masterChanged();
    disruptions.recovered();
    clock.ms += 10_000;
  }
  for (let count = 1; count <= allowed; count++) deliver();
  expect(fail).toHaveBeenCalledTimes(1);
});

it.each([
  [900, 0, 1],
  [1100, 0, 0],
  [900, 5000, 1],
  [1100, 5000, 0],
])(
  '%i ms after a new master is listed (%i ms late), an old route explains %i duplicates',
  (afterMs, lateMs, allowed) => {
    const { clock, disruptions, fail, model, group, deliver } = setUp();
    group.followsMasterWithinMs = 1000;
    disruptions.begin('switch');
    disruptions.masterChanged();
    disruptions.recovered();
    clock.ms += lateMs;
    disruptions.masterUnlisted();
    clock.ms += afterMs;
    model.add();
    for (let count = 0; count <= allowed + 1; count++) deliver();
    expect(fail).toHaveBeenCalledTimes(1);
  },
);

it('a fault that ended before the send explains no duplicate', () => {
  const { clock, disruptions, fail, model, deliver } = setUp();
  disruptions.begin('kill');
  disruptions.recovered();
  clock.ms++;
  model.add();
  deliver();
  deliver();
  expect(fail).toHaveBeenCalledWith(expect.stringContaining('duplicate'));
});

it('a confirmed message is pending until it is processed', () => {
  const { fail, model, group, deliver } = setUp();
  model.add().state = 'confirmed';
  expect(group.problems()).toEqual(['g never received confirmed message m-0']);
  deliver().failures++;
  expect(group.problems()).toEqual(['m-0 was not redelivered to g']);
  group.commit(deliver());
  expect(group.problems()).toEqual([]);
  expect(fail).not.toHaveBeenCalled();
});

it('reports unknown, early and cancelled messages', () => {
  const { fail, model, group, deliver } = setUp();
  deliver();
  Object.assign(model.add(), { state: 'cancelled', notBeforeMs: 2000 });
  deliver();
  group.problems();
  expect(fail.mock.calls.join()).toMatch(/never sent.*too early.*cancelled/);
});

describe('a recalled message that is delivered', () => {
  const ELECTION_MS = 500;
  const replaced = { broker: 'broker-1', epoch: 1, atMs: ELECTION_MS + 1 };
  const notYetReplaced = { broker: 'broker-1', epoch: 1, atMs: ELECTION_MS - 1 };
  const successor = { broker: 'broker-2', epoch: 2, atMs: ELECTION_MS + 1 };

  it.each([
    ['by a replaced master that may continue cut off', [replaced], true, true],
    ['by a replaced master that may not', [replaced], false, false],
    ['before the election', [notYetReplaced], true, false],
    ['by the successor too', [replaced, successor], true, false],
  ])('%s', (_, writers, mayContinueCutOff, isAllowed) => {
    const { losses, fail, model, group, deliver } = setUp();
    const message = { topic: 't', body: Buffer.from('m-0'), properties: new Map<string, string>() };
    const all = writers.map((writer) => ({ group: 'a', ...writer, message }) as unknown as WrittenRecord);
    losses.allow(GUARANTEES.at(-1) as Guarantee, [{ all, takeDiscarded: () => [] }], mayContinueCutOff);
    const brokers = { former: 'broker-1', elected: 'broker-2', compared: [] };
    losses.elected({ group: 'a', epoch: 2, atMs: ELECTION_MS, kind: 'failover', ...brokers });

    model.add().state = 'cancelled';
    group.commit(deliver());
    group.problems();
    expect(fail).toHaveBeenCalledTimes(isAllowed ? 0 : 1);
  });
});
