import { DeliveryTracker, storedBy } from './delivery-tracker';

const OLD = '127.0.0.1:10911';
const NEW = '127.0.0.1:20911';

function trackerOf(acknowledged: readonly number[], delivered: readonly number[]): DeliveryTracker {
  const tracker = new DeliveryTracker(10);
  for (const n of acknowledged) tracker.acknowledge({ n, sentAt: n, at: n, by: OLD });
  for (const n of delivered) tracker.deliver(n);
  return tracker;
}

describe('DeliveryTracker', () => {
  it('is complete when every acknowledged message was delivered, in either order of events', () => {
    const tracker = new DeliveryTracker(10);
    tracker.deliver(1);
    tracker.acknowledge({ n: 1, sentAt: 0, at: 1, by: OLD });
    tracker.acknowledge({ n: 2, sentAt: 0, at: 1, by: OLD });
    expect(tracker.complete).toBe(false);
    tracker.deliver(2);
    expect(tracker.complete).toBe(true);
    expect(tracker.report()).toMatchObject({ acknowledged: 2, consumed: 2, lost: [], duplicates: 0, foreign: 0 });
  });

  it('reports a lost message even if others were delivered twice', () => {
    const tracker = trackerOf([1, 2, 3], [1, 1, 3]);
    expect(tracker.complete).toBe(false);
    expect(tracker.report()).toMatchObject({ lost: [2], duplicates: 1 });
  });

  it('counts messages that were never sent separately', () => {
    const tracker = trackerOf([1], [-1, 10, 1.5]);
    expect(tracker.complete).toBe(false);
    expect(tracker.report()).toMatchObject({ consumed: 0, foreign: 3, lost: [1] });
  });

  it('does not count failed sends as lost', () => {
    const tracker = trackerOf([1], [1, 2]);
    tracker.giveUp();
    expect(tracker.report()).toMatchObject({ unacknowledged: 1, consumed: 2, lost: [] });
  });

  it('does not count an acknowledgement twice', () => {
    expect(() => trackerOf([1, 1], [])).toThrow('number 1 was acknowledged twice');
  });

  it('ends a failover at the earliest ack from another broker', () => {
    const tracker = new DeliveryTracker(10);
    tracker.acknowledge({ n: 1, sentAt: 90, at: 95, by: NEW });
    tracker.acknowledge({ n: 2, sentAt: 99, at: 101, by: OLD });
    tracker.acknowledge({ n: 3, sentAt: 700, at: 712, by: NEW });
    tracker.acknowledge({ n: 4, sentAt: 700, at: 709, by: NEW });
    expect(tracker.firstAcknowledgedAfter(100, OLD)?.n).toBe(4);
    expect(tracker.firstAcknowledgedAfter(800, OLD)).toBeUndefined();
  });
});

describe('storedBy', () => {
  it('reads address and port', () => {
    expect(storedBy('7F00000100002A9F0000000000000000')).toBe('127.0.0.1:10911');
  });

  it('rejects what is not an id of the IPv4 form', () => {
    expect(() => storedBy('7F000001')).toThrow('not an offset message id');
  });
});
