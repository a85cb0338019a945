import { silentLimits } from '@batonmq/host/internals';
import { World } from '@batonmq/simulator';
import type { Call } from '../call';
import { ResponseMemory } from './response-memory';

const MIB = 1 << 20;
/** `memory.grpc` is an eighth of this, and responses may use three quarters of that: the capacity is 24 MiB. */
const MAX_CLIENT_MEMORY_BYTES = 256 * MIB;
/** Three such responses fill the capacity. A pop that expects one reserves 6 MiB, a quarter of the capacity. */
const RESPONSE_BYTES = 8 * MIB;
const MESSAGES_PER_POP = 8;
/** After this time, an unread response counts only against its own connection. */
const MAX_UNREAD_MS = 30_000;

const popAt = (brokerName: string) => ({ brokerName, topic: 'Orders', group: 'billing', count: MESSAGES_PER_POP });

/** The call of a client that never reads its response, so that the call never closes. */
const callFrom = (remote: string): Call => ({
  remote,
  clientId: remote,
  language: 'JAVA',
  version: '5.0.0',
  deadlineMs: Infinity,
  cancelled: false,
  transport: { whenClosed() {} },
});

function setUp() {
  const world = new World({ seed: 1 });
  const host = { ...world.machine('proxy').boot(), limits: silentLimits(MAX_CLIENT_MEMORY_BYTES) };
  const memory = new ResponseMemory(host);
  return {
    world,
    /** Whether a response of `RESPONSE_BYTES` may be sent. */
    tryRespond: (brokerName: string, call: Call): boolean =>
      memory.hold(popAt(brokerName), call, MESSAGES_PER_POP, RESPONSE_BYTES),
    /** Whether a pop may start. Its reservation is never released, as if the broker hung. */
    tryPop: (brokerName: string, call: Call): boolean => memory.tryReserve(popAt(brokerName), call) !== undefined,
  };
}

it('refuses responses beyond its capacity, and recovers from a client that never reads', async () => {
  const { world, tryRespond, tryPop } = setUp();
  const frozen = callFrom('frozen');
  const other = callFrom('other');

  const accepted = Array.from({ length: 4 }, () => tryRespond('broker-a', frozen));
  expect(accepted).toEqual([true, true, true, false]);
  expect(tryPop('broker-a', frozen)).toBe(false);
  expect(tryPop('broker-a', other)).toBe(false);

  await world.run(MAX_UNREAD_MS + 1000);
  expect(tryPop('broker-a', frozen)).toBe(false);
  expect(tryPop('broker-a', other)).toBe(true);
});

it('the pops at a broker that hangs leave room for those at another', () => {
  const { tryPop } = setUp();

  const started = Array.from({ length: 100 }, () => tryPop('hung', callFrom('client')));
  expect(started).toContain(false);

  expect(tryPop('healthy', callFrom('one'))).toBe(true);
  expect(tryPop('healthy', callFrom('two'))).toBe(true);
});

it('the pops at several brokers that hang leave room for one at another', () => {
  const { tryRespond, tryPop } = setUp();
  // Without a transport, a response takes no memory. It only sets the size that later pops at its broker expect.
  const call = { ...callFrom('client'), transport: undefined };
  for (const brokerName of ['hung-a', 'hung-b', 'healthy']) tryRespond(brokerName, call);

  // Three of these pops start and reserve 18 MiB. Less is left than a pop needs, which is twice its reservation.
  const started = ['hung-a', 'hung-b'].flatMap((name) => Array.from({ length: 4 }, () => tryPop(name, call)));
  expect(started.filter(Boolean)).toHaveLength(3);

  // A broker's only pop starts anyway, but a second one does not.
  expect(tryPop('healthy', call)).toBe(true);
  expect(tryPop('healthy', call)).toBe(false);
});
