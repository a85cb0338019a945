import type { Peer, RemotingCommand } from '@batonmq/remoting';
import { javaHash } from '@batonmq/message';
import { SuspendedPulls, type SuspendedPull } from './suspended-pulls';
import { tagFilter } from '../../core/filters/tag-filter';

describe('SuspendedPulls', () => {
  let now = 0;
  let sweep: () => void = () => {};
  let nextTick: () => void = () => {};
  let woken: number[] = [];
  const host = {
    clock: { monotonicMs: () => now, wallMs: () => 0 },
    timers: {
      after: () => () => {},
      endOfTick: (task: () => void) => {
        nextTick = task;
      },
      every: (_periodMs: number, task: () => void) => {
        sweep = task;
        return () => {
          sweep = () => {};
        };
      },
    },
  };
  const make = (): SuspendedPulls => {
    const pulls = new SuspendedPulls(host, (pull) => woken.push(pull.request.opaque));
    pulls.start();
    return pulls;
  };
  const pull = (opaque: number, fields: Partial<SuspendedPull> = {}): SuspendedPull => ({
    request: { opaque } as RemotingCommand,
    peer: { closed: false } as Peer,
    offset: 5,
    filter: undefined,
    deadlineMs: 1000,
    reservation: { release: () => {} },
    ...fields,
  });

  beforeEach(() => {
    now = 0;
    woken = [];
  });

  it.each([
    ['its queue', 'Orders', 0, 6, 'red', [1, 2]],
    ['its queue, another tag', 'Orders', 0, 6, 'blue', [1]],
    ['its queue, nothing new for it', 'Orders', 0, 5, 'red', []],
    ['another queue', 'Orders', 1, 6, 'red', []],
    ['another topic', 'News', 0, 6, 'red', []],
  ])('wakes pulls with a message of %s', (_what, topic, queueId, maxOffset, tag, expected) => {
    const pulls = make();
    pulls.suspend('Orders', 0, pull(1));
    pulls.suspend('Orders', 0, pull(2, { filter: tagFilter('red') }));
    pulls.arrived(topic, queueId, maxOffset, javaHash(tag));
    expect(woken).toEqual(expected);
    expect(pulls.size).toBe(2 - expected.length);
  });

  it('wakes many pulls instead of comparing them with each of many messages', () => {
    const pulls = make();
    const filter = tagFilter('red');
    for (let id = 0; id < 2000; id++) pulls.suspend('Orders', 0, pull(id, { filter }));
    const arrive = (count: number): void => {
      for (let left = count; left > 0; left--) pulls.arrived('Orders', 0, 6, javaHash('blue'));
    };
    arrive(10);
    sweep();
    arrive(1000);
    expect(woken).toEqual([]);
    arrive(1);
    expect(woken).toHaveLength(2000);
  });

  it('counts the comparisons of all queues together, but spares those with few pulls', () => {
    const pulls = make();
    const filter = tagFilter('red');
    for (let id = 0; id < 4000; id++) pulls.suspend('Orders', id % 2, pull(id, { filter }));
    pulls.suspend('News', 0, pull(-1, { filter }));
    for (let i = 0; i < 1002; i++) pulls.arrived('Orders', i % 2, 6, 0);
    pulls.arrived('News', 0, 6, 0);
    for (let tick = 0; tick < 50; tick++) nextTick();
    expect([woken.length, pulls.size]).toEqual([4000, 1]);
  });

  it('wakes each once, at its deadline at the latest', () => {
    const pulls = make();
    pulls.suspend('Orders', 0, pull(1));
    pulls.suspend('Orders', 0, pull(2, { deadlineMs: 2000 }));
    now = 999;
    sweep();
    expect(woken).toEqual([]);
    now = 1000;
    sweep();
    sweep();
    expect(woken).toEqual([1]);
    pulls.stop();
    expect(woken).toEqual([1, 2]);
    expect(pulls.size).toBe(0);
  });

  it('drops pulls of closed connections', () => {
    const pulls = make();
    const peer = { closed: false };
    pulls.suspend('Orders', 0, pull(1, { peer: peer as Peer }));
    peer.closed = true;
    sweep();
    expect([woken, pulls.size]).toEqual([[], 0]);
  });

  it('resumes pulls for 20 ms at first, and then in short slices in which users take turns', () => {
    const users: unknown[] = [];
    const pulls = new SuspendedPulls(host, ({ reservation }) => {
      now += 10;
      return users.push(reservation.user);
    });
    for (const user of 'aaaaab') pulls.suspend('Orders', 0, pull(0, { reservation: { user, release: () => {} } }));
    pulls.arrived('Orders', 0, 6, 0);
    expect([users.join(''), pulls.size]).toEqual(['aa', 4]);
    nextTick();
    expect([users.join(''), pulls.size]).toEqual(['aaa', 3]);
    nextTick();
    expect([users.join(''), pulls.size]).toEqual(['aaab', 2]);
  });
});
