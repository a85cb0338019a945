import { silentLimits } from '@batonmq/host/internals';
import { World } from '@batonmq/simulator';
import type { Call } from '../call';
import { ResponseMemory } from './response-memory';

const pop = { brokerName: 'a', topic: 'Orders', group: 'billing', count: 8 };
/** The call of a client that never reads its response. */
const from = (remote: string) => ({ remote, deadlineMs: Infinity, transport: { whenClosed() {} } }) as unknown as Call;

function setUp() {
  const world = new World({ seed: 1 });
  return { world, memory: new ResponseMemory({ ...world.machine('proxy').boot(), limits: silentLimits(256 << 20) }) };
}

it('refuses responses that were larger than expected, and recovers from clients that never read', async () => {
  const { world, memory } = setUp();
  expect([1, 2, 3, 4].map(() => memory.hold(pop, from('frozen'), 8, 8 << 20))).toEqual([true, true, true, false]);
  const admitted = () => ['frozen', 'other'].filter((remote) => memory.tryReserve(pop, from(remote)));
  expect(admitted()).toEqual([]);
  await world.run(31_000);
  expect(admitted()).toEqual(['other']);
});

it('the pops at a broker that hangs leave room for those at another', () => {
  const { memory } = setUp();
  expect(Array.from({ length: 100 }, () => memory.tryReserve(pop, from('client')))).toContain(undefined);
  for (const client of ['one', 'two']) {
    expect(memory.tryReserve({ ...pop, brokerName: 'b' }, from(client))).toBeDefined();
  }
});

it('the pops at several brokers that hang leave room for one at another', () => {
  const { memory } = setUp();
  const at = (brokerName: string) => ({ ...pop, brokerName });
  const call = { ...from('client'), transport: undefined };
  for (const name of 'abc') memory.hold(at(name), call, 8, 8 << 20);
  for (const name of 'aaaabbbb') memory.tryReserve(at(name), call);
  expect(memory.tryReserve(at('c'), call)).toBeDefined();
  expect(memory.tryReserve(at('c'), call)).toBeUndefined();
});
