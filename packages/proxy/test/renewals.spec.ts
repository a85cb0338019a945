import { defaultsOf } from '@batonmq/config';
import { World } from '@batonmq/simulator';
import type { Delivery } from '../src/consume/deliveries';
import { readHandle, writeHandle } from '../src/consume/receipt-handle';
import { Renewals } from '../src/consume/renewals';
import { StatusError } from '../src/errors';
import { proxyConfig, type ProxySettings } from '../src/settings';

const MINUTE = 60_000;

function setUp(hides: (times: number) => void = () => {}) {
  const world = new World({ seed: 3 });
  const host = world.machine('proxy').boot();
  const calls: { invisibleMs: number; handle: string }[] = [];
  const deliveries = {
    async changeInvisibleTime({ handle }: Delivery, invisibleMs: number) {
      calls.push({ invisibleMs, handle: writeHandle(handle) });
      hides(calls.length);
      return { ...handle, popTime: host.clock.wallMs(), invisibleTime: invisibleMs };
    },
  };
  const elsewhere = { is: false };
  const renewals = new Renewals(
    host,
    deliveries,
    { isHandledElsewhere: async () => elsewhere.is },
    defaultsOf(proxyConfig) as ProxySettings,
  );
  renewals.start();
  const given = `0 ${host.clock.wallMs()} ${MINUTE} 0 0 broker-a 0 7 100`;
  renewals.add('client', given, { group: 'g', topic: 't', handle: readHandle(given) }, 1);
  return { world, host, calls, renewals, given, elsewhere };
}

describe('auto-renewal of a message', () => {
  it('keeps it invisible and the original handle usable', async () => {
    const { world, host, calls, renewals, given } = setUp();
    await world.run(10 * MINUTE, () => false);
    const now = await renewals.current('client', given);
    expect((now?.popTime ?? 0) + (now?.invisibleTime ?? 0)).toBeGreaterThan(host.clock.wallMs());
    expect(calls.length).toBeLessThan(15);
    renewals.forget('client', given);
    const before = calls.length;
    await world.run(5 * MINUTE, () => false);
    expect(calls).toHaveLength(before);
    expect(renewals.size).toBe(0);
  });

  it('stops when its user may no longer receive it', async () => {
    const { world, renewals, given } = setUp();
    let isAllowed = true;
    renewals.add('client', given, { group: 'g', topic: 't', handle: readHandle(given) }, 1, {
      user: 'u',
      isAllowed: () => isAllowed,
    });
    await world.run(2 * MINUTE, () => false);
    expect(renewals.size).toBe(1);
    isAllowed = false;
    await world.run(MINUTE, () => false);
    expect(renewals.size).toBe(0);
  });

  it('stops after three hours', async () => {
    const { world, renewals } = setUp();
    await world.run(180 * MINUTE, () => false);
    expect(renewals.size).toBe(1);
    await world.run(2 * MINUTE, () => false);
    expect(renewals.size).toBe(0);
  });

  it('tolerates a limited number of consecutive failures', async () => {
    const { world, renewals } = setUp((times) => {
      if (times % 3 !== 0) throw new Error('the broker is away');
    });
    await world.run(10 * MINUTE, () => false);
    expect(renewals.size).toBe(1);
  });

  it('stops if the broker rejects the handle', async () => {
    const { world, calls, renewals } = setUp(() => {
      throw new StatusError('INVALID_RECEIPT_HANDLE', 'gone');
    });
    await world.run(5 * MINUTE, () => false);
    expect(renewals.size).toBe(0);
    expect(calls).toHaveLength(1);
  });

  it('stops if another proxy has handled the message', async () => {
    const { world, calls, renewals, elsewhere } = setUp();
    elsewhere.is = true;
    await world.run(5 * MINUTE, () => false);
    expect([renewals.size, calls.length]).toEqual([0, 0]);
  });

  it('releases the message when its client leaves', async () => {
    const { world, calls, renewals, given } = setUp();
    renewals.release('client');
    await world.run(1);
    expect(calls).toEqual([{ invisibleMs: 1000, handle: given }]);
    expect(renewals.size).toBe(0);
  });
});

it('renews 100,000 messages in time at 40 ms per call, although another broker hangs and the clock jumps', async () => {
  const world = new World({ seed: 3 });
  const machine = world.machine('proxy');
  const host = machine.boot();
  let tick: Promise<void> | undefined;
  const roundTrip = () => {
    tick ??= new Promise((resolve) =>
      host.timers.after(40, () => {
        tick = undefined;
        return resolve(undefined);
      }),
    );
    return tick;
  };
  const renewals = new Renewals(
    host,
    {
      changeInvisibleTime: ({ handle }) =>
        handle.brokerName === 'hung' ? new Promise(() => {}) : roundTrip().then(() => handle),
    },
    { isHandledElsewhere: () => roundTrip().then(() => false) },
    defaultsOf(proxyConfig) as ProxySettings,
  );
  renewals.start();
  for (const [broker, count] of [
    ['hung', 2000],
    ['healthy', 100_000],
  ] as const) {
    const delivery = {
      group: 'g',
      topic: 't',
      handle: readHandle(`0 ${host.clock.wallMs()} ${MINUTE} 0 0 ${broker} 0 7 100`),
    };
    for (let id = 0; id < count; id++) renewals.add(broker, String(id), delivery, 1);
  }
  machine.shiftWallClock(60 * MINUTE);
  await world.run(70_000);
  renewals.release('hung');
  expect(renewals.size).toBe(100_000);
});

it('releases the messages of many clients 512 at a time, and stops after that', async () => {
  const { world, host, calls, renewals, given } = setUp();
  const endOfTick = jest.spyOn(host.timers, 'endOfTick').mockImplementation(() => {});
  renewals.forget('client', given);
  for (let id = 0; id < 1000; id++) {
    renewals.add(`c${id}`, given, { group: 'g', topic: 't', handle: readHandle(given) }, 1, { user: 'u' });
  }
  const stopped = renewals.stop().then(() => calls.length);
  for (const released of [0, 512]) {
    await world.run(1);
    expect(calls).toHaveLength(released);
    for (const [task] of endOfTick.mock.calls.splice(0)) task();
  }
  expect(await stopped).toBe(1000);
});
