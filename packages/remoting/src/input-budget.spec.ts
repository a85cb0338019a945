import { FakeHost, KIB, MIB } from '../test/fakes';
import { InputBudget, type FrameReceiver } from './input-budget';

const MAX_BYTES = MIB;
const READ_BYTES = 64 * KIB;
const LARGE_BYTES = 2 * READ_BYTES;
const MAX_FINISHING = 4;
const STALLED_MS = 5000;
const CHECK_MS = 1000;

class Receiver implements FrameReceiver {
  readonly abort = jest.fn();
  private pauses = 0;

  constructor(readonly user: string | undefined) {}

  get isPaused(): boolean {
    return this.pauses !== 0;
  }

  pause(): () => void {
    this.pauses += 1;
    return () => {
      this.pauses -= 1;
    };
  }
}

let host: FakeHost;
let budget: InputBudget;
beforeEach(() => {
  host = new FakeHost();
  budget = new InputBudget(host, MAX_BYTES);
});

function holding(bytes: number, user?: string): Receiver {
  const receiver = new Receiver(user);
  budget.hold(receiver, bytes);
  return receiver;
}

it.each([undefined, 'shop'])('counts the latest size of a frame of the user %s, and releases it once', (user) => {
  host.network.hasAccessControl = true;
  const receiver = holding(KIB, user);

  budget.hold(receiver, 3 * KIB);
  expect(budget.used).toBe(3 * KIB);

  budget.release(receiver);
  budget.release(receiver);
  expect(budget.used).toBe(0);
});

it('closes only unauthenticated connections at once', () => {
  host.network.hasAccessControl = true;

  expect(holding(MAX_BYTES + 1).abort).toHaveBeenCalled();
  expect(holding(MAX_BYTES + 1, 'shop').abort).not.toHaveBeenCalled();
});

describe('a budget that is full of frames', () => {
  let filler: Receiver;
  let finishing: Receiver[];
  beforeEach(() => {
    filler = holding(MAX_BYTES);
    finishing = Array.from({ length: MAX_FINISHING }, () => holding(LARGE_BYTES));
  });

  it('reads a few large frames to their end, and pauses the others', () => {
    for (const receiver of finishing) budget.hold(receiver, 2 * LARGE_BYTES);

    expect(finishing.filter(({ isPaused }) => isPaused)).toEqual([]);
    expect(holding(LARGE_BYTES).isPaused).toBe(true);
  });

  it('pauses neither small frames nor users who hold less than the average', () => {
    expect(holding(READ_BYTES).isPaused).toBe(false);
    expect(holding(LARGE_BYTES, 'modest').isPaused).toBe(false);
  });

  it('leaves users who hold nothing out of the average', () => {
    budget.release(holding(KIB, 'gone'));

    expect(holding(MAX_BYTES, 'modest').isPaused).toBe(false);
    expect(holding(MAX_BYTES, 'modest').isPaused).toBe(true);
  });

  it('resumes the oldest paused frame when another has finished', () => {
    const older = holding(LARGE_BYTES);
    const newer = holding(LARGE_BYTES);
    budget.hold(older, 2 * LARGE_BYTES);

    budget.release(finishing[0] as Receiver);

    expect([older.isPaused, newer.isPaused]).toEqual([false, true]);
  });

  it('resumes all frames as soon as they fit', () => {
    const paused = [holding(MAX_BYTES / 4), holding(MAX_BYTES / 4)];

    budget.release(filler);

    expect(budget.used).toBe(MAX_BYTES);
    expect(paused.map(({ isPaused }) => isPaused)).toEqual([false, false]);
  });

  it('resumes a paused connection whose own frame is complete', () => {
    const receiver = holding(LARGE_BYTES);

    budget.release(receiver);

    expect(receiver.isPaused).toBe(false);
  });

  it('closes stalled frames until the rest fits, and then stops checking', async () => {
    await host.pass(STALLED_MS - 1);
    expect(filler.abort).not.toHaveBeenCalled();
    expect(host.pendingTimers()).toBe(1);

    await host.pass(1);
    expect(filler.abort).toHaveBeenCalledWith(expect.objectContaining({ code: 'FRAME_UNFINISHED' }));
    expect(budget.used).toBe(MAX_FINISHING * LARGE_BYTES);
    expect(host.pendingTimers()).toBe(0);
  });
});

it('finishes no large frame while waiting requests hold more than half of a full budget', () => {
  budget.addWaiting(undefined, MAX_BYTES / 2 + 1);
  const receiver = holding(MAX_BYTES);
  expect(receiver.isPaused).toBe(true);

  budget.addWaiting(undefined, -1);

  expect(receiver.isPaused).toBe(false);
});

it.each([
  ['keeps a frame that grows by a whole read', READ_BYTES, 0],
  ['closes a frame that grows by less than a read', READ_BYTES - 1, 1],
])('%s', async (_rule, growth, aborts) => {
  const receiver = holding(2 * MAX_BYTES);
  await host.pass(STALLED_MS - CHECK_MS);

  budget.hold(receiver, 2 * MAX_BYTES + growth);
  await host.pass(CHECK_MS);

  expect(receiver.abort).toHaveBeenCalledTimes(aborts);
});

it('does not count the time in which a connection is paused as a stall', async () => {
  budget.addWaiting(undefined, MAX_BYTES);
  const receiver = holding(2 * MAX_BYTES);
  await host.pass(2 * STALLED_MS + CHECK_MS / 2);

  budget.addWaiting(undefined, -MAX_BYTES);
  await host.pass(STALLED_MS - 1);

  expect(receiver.abort).not.toHaveBeenCalled();
});
