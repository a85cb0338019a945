import type { ExtFields } from '@batonmq/remoting';
import { retainedEntries } from '@batonmq/simulator/internals';
import { AwaitedMasters } from '../src/awaited-masters';
import { invokeAs } from './as-java';
import { MANY_TOPICS, NAMESRV, SimulatedNameServer, registration, type Details } from './simulated-name-server';

const MAX_WAIT_MS = 1000;
const MAX_WAITING = 1000;

describe('a slave that registers', () => {
  const masterAt = (name: string): ExtFields => ({ masterAddr: `${name}:10911`, haServerAddr: `${name}:10912` });
  let fixture: SimulatedNameServer;
  beforeEach(async () => {
    fixture = new SimulatedNameServer();
    await fixture.start();
    await fixture.register('old', 0, { epoch: 4 });
  });

  async function registerFromJava(details: Details): Promise<ExtFields> {
    const host = fixture.machine('slave').boot();
    const response = await invokeAs('JAVA', host, NAMESRV, registration('slave', 1, details));
    return response.extFields;
  }

  it('from Java after the master of its epoch does not wait', async () => {
    const response = await fixture.finish(registerFromJava({ epoch: 4 }));

    expect(response).toEqual(masterAt('old'));
    expect(fixture.world.now()).toBeLessThan(MAX_WAIT_MS);
  });

  it.each([
    ['few', ['T', 'U']],
    ['many', MANY_TOPICS],
  ])('%s topics from Java before the master of its epoch gets it as soon as it registers', async (_size, topics) => {
    const response = registerFromJava({ epoch: 5, topics });
    await fixture.pass(MAX_WAIT_MS / 2);

    await fixture.register('new', 0, { epoch: 5 });

    expect(await fixture.finish(response)).toEqual(masterAt('new'));
    expect(fixture.world.now()).toBeLessThan(MAX_WAIT_MS);
  });

  it('from Java waits only briefly for a missing master', async () => {
    const response = await fixture.finish(registerFromJava({ epoch: 5 }));

    expect(response).toEqual(masterAt('old'));
    expect(fixture.world.now()).toBeLessThan(2 * MAX_WAIT_MS);
  });

  it('from BatonMQ does not wait for a missing master', async () => {
    const response = await fixture.register('slave', 1, { epoch: 5 });

    expect(response.extFields).toEqual(masterAt('old'));
    expect(fixture.world.now()).toBeLessThan(MAX_WAIT_MS);
  });
});

describe('AwaitedMasters', () => {
  /** Has one entry for each wait in progress. */
  let timeouts: Set<() => void>;
  let awaited: AwaitedMasters;
  beforeEach(() => {
    timeouts = new Set();
    const after = (_delayMs: number, task: () => void) => {
      timeouts.add(task);
      return () => void timeouts.delete(task);
    };
    awaited = new AwaitedMasters({ timers: { after, every: jest.fn(), endOfTick: jest.fn() } });
  });

  it('ends all waits of the group whose master has registered, and no others', async () => {
    const waits = [awaited.next('b'), awaited.next('b')];
    void awaited.next('other');

    awaited.registered('b');

    expect(timeouts.size).toBe(1);
    await Promise.all(waits);
  });

  it('still ends a wait after an earlier one has timed out', () => {
    void awaited.next('b');
    void awaited.next('b');
    const [timeOutFirst] = timeouts;
    timeOutFirst?.();

    awaited.registered('b');

    expect(timeouts.size).toBe(0);
  });

  it('limits the waits in progress, and has room again when they end', () => {
    for (let count = 0; count <= MAX_WAITING; count += 1) void awaited.next('b');
    expect(timeouts.size).toBe(MAX_WAITING);

    awaited.registered('b');
    void awaited.next('b');
    expect(timeouts.size).toBe(1);
  });

  it('keeps nothing of a group whose waits have ended', () => {
    void awaited.next('b');

    awaited.registered('b');

    expect(retainedEntries(awaited)).toBe(0);
  });
});
