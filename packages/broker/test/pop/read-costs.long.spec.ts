import { Requests } from '@batonmq/protocol';
import { decodeRequest } from '@batonmq/remoting';
import { RetryTopics } from '../../src/capabilities/pop/revive/retry-topics';
import { PopFixture, messagesOf } from './pop-fixture';

const QUEUES = 30;
/** Only the tests of a limit in bytes need large messages. */
const LARGE_BYTES = 1_000_000;
let fixture: PopFixture;
let reads: jest.SpyInstance;

/** Stores one message in each queue. */
async function setUp(bodyBytes = 100): Promise<void> {
  fixture = new PopFixture();
  await fixture.start();
  fixture.makeTopic('t', QUEUES);
  for (let id = 0; id < QUEUES; id++) await fixture.send('t', id, 'x'.repeat(bodyBytes));
  reads = jest.spyOn(fixture.store, 'getMessages');
}

it('starts a new group without reading the first message of every queue', async () => {
  await setUp();
  expect(fixture.take({ initMode: '1', maxMsgNums: '1' })).toHaveLength(1);
  expect(reads.mock.calls.length).toBe(1);
});

it('starts a recreated group in a retry queue without reading it', async () => {
  await setUp();
  const { store } = fixture;
  const groups = { deletedAt: () => store.logOffsetOf('t', 1, 0) };
  const retryTopics = new RetryTopics({ store, groups } as never, () => ({}) as never);
  expect([0, 1].map((id) => retryTopics.initialOffset('t', 'g', id))).toEqual([1, 0]);
  expect(reads.mock.calls.length).toBe(0);
});

it('reads no further queue for a full response', async () => {
  await setUp(LARGE_BYTES);
  expect(fixture.take().length).toBe(9);
});

it('peeks at a limited number of messages', async () => {
  await setUp();
  fixture.invoke(
    (request, peer) => fixture.pop.notifications.peek(decodeRequest(Requests.PeekMessage, request, peer)),
    { topic: 't', consumerGroup: 'g', queueId: '0', maxMsgNums: '1000000' },
  );
  expect(reads.mock.calls.map(([, , , maxCount]) => maxCount)).toEqual([1024]);
});

it('takes a retry from the log, where a compacted queue could read another message', async () => {
  await setUp();
  fixture.take({ maxMsgNums: '1' });
  const getMessages = jest.fn();
  fixture.queues.getMessages = getMessages;
  await fixture.pass(20_000);
  expect(fixture.store.maxOffsetInQueue('%RETRY%g_t', 0)).toBe(1);
  expect(getMessages).not.toHaveBeenCalled();
});

describe('the queues share one budget of skipped bytes', () => {
  beforeEach(async () => {
    await setUp(LARGE_BYTES);
    const matchesMessage = (bytes: Buffer, at: number): boolean => bytes.readInt32BE(at) < 1000;
    jest.spyOn(fixture.pop.retryTopics, 'filter').mockReturnValue({ matchesMessage });
  });

  it('in a pop, which continues without a new message', async () => {
    const respond = jest.fn();
    fixture.popNow({ pollTime: '10000' }, respond);
    expect(reads.mock.calls.length).toBe(17);
    await fixture.pass(10);
    expect(reads.mock.results.filter(({ value }) => value.skippedBytes > 0).length).toBe(QUEUES);
    await fixture.send('t', 0, 'small');
    expect(messagesOf(respond.mock.calls[0][0])).toHaveLength(1);
  });

  it('in a peek', () => {
    fixture.invoke(
      (request, peer) => fixture.pop.notifications.peek(decodeRequest(Requests.PeekMessage, request, peer)),
      { topic: 't', consumerGroup: 'g', queueId: '-1', maxMsgNums: '1' },
    );
    expect(reads.mock.calls.length).toBe(17);
  });
});
