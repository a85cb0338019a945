import { sleep } from '@batonmq/host/internals';
import { VirtualTime } from '@batonmq/simulator';
import type { CallBackResult } from '../replication/call-backs';
import { PortCheck } from './port-check';

const MEMBER = '10.0.0.2:10911';
const OUTSIDER = '10.0.0.3:10911';
const WITH_SILENT_MEMBER = { ids: [1, 2], acknowledgingIds: () => [1] };
const WITH_WORKING_MEMBER = { ids: [1, 2], acknowledgingIds: () => [1, 2] };

/** Broker 1, whose port has had no input. */
function setUp(result: CallBackResult, brokerAddr = '10.0.0.1:10911') {
  const time = new VirtualTime();
  const input = { localMs: -Infinity, remoteMs: -Infinity };
  const hasInputSince = (sinceMs: number, { includesThisMachine }: { includesThisMachine: boolean }): boolean =>
    Math.max(input.remoteMs, includesThisMachine ? input.localMs : -Infinity) >= sinceMs;
  const ask = jest.fn((_address: string) => sleep(time.host.timers, 100).then(() => result));
  const heartbeat = jest.fn();
  const fitAddresses = jest.fn(async () => [OUTSIDER]);
  const check = new PortCheck(time.host, {
    options: { brokerAddr },
    listener: { port: { hasInputSince } },
    session: { brokerId: 1, heartbeat },
    replicas: { others: () => [[2, MEMBER] as const, [3, OUTSIDER] as const], fitAddresses },
    callBacks: { ask },
  });
  const hear = (from: keyof typeof input): void => {
    input[from] = time.host.clock.monotonicMs();
  };
  return { time, check, ask, heartbeat, fitAddresses, hear };
}

describe('before the last slave leaves', () => {
  it.each<[CallBackResult, boolean]>([
    ['failed', true],
    ['reached', false],
    ['no-answer', false],
  ])('a call back with the result %s means a closed port: %s', async (result, isClosed) => {
    const { time, check, ask } = setUp(result);
    expect(await time.settle(check.isClosedNow(WITH_SILENT_MEMBER))).toBe(isClosed);
    expect(ask).not.toHaveBeenCalledWith(OUTSIDER);
  });

  it('one failure is not enough', async () => {
    const { time, check, ask } = setUp('reached');
    ask.mockResolvedValueOnce('failed').mockResolvedValueOnce('failed');
    expect(await time.settle(check.isClosedNow(WITH_SILENT_MEMBER))).toBe(false);
  });

  it('one lost answer does not hide a closed port', async () => {
    const { time, check, ask } = setUp('failed');
    ask.mockResolvedValueOnce('no-answer');
    expect(await time.settle(check.isClosedNow(WITH_SILENT_MEMBER))).toBe(true);
  });

  it.each([
    ['another machine', 'remoteMs', '10.0.0.1:10911', false],
    ['this machine', 'localMs', '10.0.0.1:10911', true],
    ['this machine, which has the whole group', 'localMs', '127.0.0.1:10911', false],
  ] as const)('the call of a controller on %s', async (_name, from, brokerAddr, isClosed) => {
    const { time, check, heartbeat, hear } = setUp('failed', brokerAddr);
    heartbeat.mockImplementation(() => check.asksControllers && time.host.timers.after(300, () => hear(from)));
    expect(await time.settle(check.isClosedNow(WITH_SILENT_MEMBER))).toBe(isClosed);
    expect(check.asksControllers).toBe(false);
  });

  it.each<[CallBackResult, number]>([
    ['no-answer', 1],
    ['reached', 2],
  ])('a recent check with the result %s makes %i in all', async (result, checks) => {
    const { time, check, ask } = setUp(result);
    check.watch(WITH_SILENT_MEMBER);
    await time.pass(500);

    await time.settle(check.isClosedNow(WITH_SILENT_MEMBER));

    expect(ask).toHaveBeenCalledTimes(2 * checks);
  });
});

describe('a master', () => {
  it('asks nobody while its port is in use and a slave acknowledges', () => {
    const { check, ask, hear } = setUp('failed');
    hear('remoteMs');
    check.watch(WITH_WORKING_MEMBER);
    expect(ask).not.toHaveBeenCalled();
  });

  it('takes its port for closed only until something arrives', async () => {
    const { time, check, hear } = setUp('failed');
    check.watch(WITH_WORKING_MEMBER);
    await time.pass(1000);
    expect(check.isClosed).toBe(true);

    hear('remoteMs');
    expect(check.isClosed).toBe(false);
  });
});

describe('an elected broker', () => {
  it('that was notified from another machine asks nobody', async () => {
    const { check, fitAddresses, hear } = setUp('failed');
    hear('remoteMs');
    expect(await check.shouldDecline()).toBe(false);
    expect(fitAddresses).not.toHaveBeenCalled();
  });

  it('with a closed port declines only once', async () => {
    const { time, check } = setUp('failed');
    expect(await time.settle(check.shouldDecline())).toBe(true);
    expect(await time.settle(check.shouldDecline())).toBe(false);
  });
});
