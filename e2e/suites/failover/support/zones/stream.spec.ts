import { Stream } from './stream';

/** @param events `event key number time` */
function streamOf(kind: string, ...events: string[]): Stream {
  const stream = new Stream('client', kind);
  for (const [event = '', key, number, atMs] of events.map((line) => line.split(' '))) {
    stream.add({ event, body: `${kind} ${key} ${number}`, atMs: Number(atMs) });
  }
  return stream;
}

it('counts losses, duplicates and the longest pause of any key', () => {
  const sends = ['sent a 1 10', 'sent b 1 20', 'failed a 2 30', 'sent b 2 50', 'sent a 3 80'];
  const stream = streamOf(
    'ordinary',
    ...sends,
    'received a 1 15',
    'received b 1 60',
    'received b 2 61',
    'received a 1 70',
  );
  expect(stream.impact(0, 100)).toEqual({
    acknowledged: 4,
    failed: 1,
    lost: 1,
    duplicates: 1,
    senderPauseMs: 70,
    consumerPauseMs: 85,
    delayMs: 40,
  });
  expect([stream.undelivered(), stream.flowsSince(0), stream.flowsSince(11)]).toEqual([['ordinary a 3'], true, false]);
});

it('finds an overtaken message, unless its send had failed', () => {
  const deliveries = ['received a 3 4', 'received a 2 5', 'received a 1 6'];
  const stream = streamOf('ordered', 'sent a 1 1', 'failed a 2 2', 'sent a 3 3', ...deliveries);
  expect(stream.violations()).toEqual(['overtaken: ordered a 1']);
});

it('finds a delivered transaction that was rolled back', () => {
  const stream = streamOf('transactional', 'rolledBack a 0 1', 'sent a 1 2', 'received a 0 3', 'received a 1 4');
  expect(stream.violations()).toEqual(['uncommitted: transactional a 0']);
});
