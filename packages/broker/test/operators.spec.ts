import { Requests } from '@batonmq/protocol';
import { RequestCode, ResponseCode, readJson, type RemotingCommand } from '@batonmq/remoting';
import { decodeMessages } from '@batonmq/message';
import { coldReads } from '../src/capabilities/cold-reads/cold-reads';
import { operators } from '../src/capabilities/operators/operators';
import { BrokerFixture } from './broker-fixture';

const TOPIC = 'Orders';
const GROUP = 'billing';
const QUEUE = { topic: TOPIC, queueId: '0' };

describe('admin requests', () => {
  jest.setTimeout(60_000);
  const small = { mappedFileSizeCommitLog: '65536', fileReservedTime: '0' };
  const broker = new BrokerFixture(small, [operators, coldReads]);
  const reset = (more: Record<string, string>) =>
    broker.invoke(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, { topic: TOPIC, group: GROUP, isForce: 'true', ...more });
  const offsetIn = ({ extFields }: RemotingCommand): number => Number(extFields['offset']);
  const offset = async (): Promise<number> => {
    const header = Requests.QueryConsumerOffset.header.encode({
      topic: TOPIC,
      consumerGroup: GROUP,
      queueId: 0,
      setZeroIfNotFound: undefined,
    });
    return offsetIn(await broker.invoke(RequestCode.QUERY_CONSUMER_OFFSET, header));
  };
  const commit = (commitOffset: number) =>
    broker.invoke(RequestCode.UPDATE_CONSUMER_OFFSET, {
      ...QUEUE,
      consumerGroup: GROUP,
      commitOffset: String(commitOffset),
    });

  beforeAll(async () => {
    await broker.start();
    for (const body of ['a', 'b', 'c']) expect((await broker.send(TOPIC, body)).code).toBe(ResponseCode.SUCCESS);
    // The first pull creates the group.
    await broker.pull(TOPIC, 0, { group: GROUP });
  });
  afterAll(() => broker.end());

  it('lists each entry of a queue (321)', async () => {
    const messages = decodeMessages((await broker.pull(TOPIC, 0)).body as Buffer);
    const { body } = await broker.invoke(RequestCode.QUERY_CONSUME_QUEUE, { ...QUEUE, index: '0', count: '3' });
    expect(readJson(body as Buffer)).toMatchObject({
      queueData: messages.map(({ physicalOffset }) => ({ physicOffset: physicalOffset })),
    });
  });

  it('resets an offline group to the end, a time or an offset (222)', async () => {
    await commit(1);
    expect((await reset({ timestamp: '-1' })).code).toBe(ResponseCode.SUCCESS);
    expect(await offset()).toBe(3);
    await reset({ timestamp: '1' });
    expect(await offset()).toBe(0);
    await reset({ offset: '2', queueId: '0', timestamp: '-1' });
    expect(await offset()).toBe(2);
    expect((await reset({ offset: '9', queueId: '0' })).remark).toContain('has 0 to 3, not 9');
  });

  it('returns a reset offset on the next pull and ignores commits until then', async () => {
    await reset({ offset: '1', queueId: '0' });
    await commit(3);
    expect(await offset()).toBe(1);
    const moved = await broker.pull(TOPIC, 3, { group: GROUP });
    expect([moved.code, moved.extFields['nextBeginOffset']]).toEqual([ResponseCode.PULL_OFFSET_MOVED, '1']);
    const { body } = await broker.pull(TOPIC, 1, { group: GROUP });
    expect(decodeMessages(body as Buffer).map((message) => String(message.body))).toEqual(['b', 'c']);
    await commit(3);
    expect(await offset()).toBe(3);
  });

  it('reports the time span that a group has consumed (303)', async () => {
    const { code, body } = await broker.invoke(RequestCode.QUERY_CONSUME_TIME_SPAN, { topic: TOPIC, group: GROUP });
    expect(code).toBe(0);
    expect(String(body)).toMatch(/"minTimeStamp":\d{13}/);
  });

  it('sets and removes the cold-read limit of a group (2001, 2002, 2003)', async () => {
    const bounds = async () => {
      const { body } = await broker.invoke(RequestCode.GET_COLD_DATA_FLOW_CTR_INFO);
      return JSON.stringify(readJson(body as Buffer));
    };
    await broker.invoke(RequestCode.UPDATE_COLD_DATA_FLOW_CTR_CONFIG, {}, Buffer.from(`${GROUP}=4711`));
    expect(await bounds()).toContain('4711');
    await broker.invoke(RequestCode.REMOVE_COLD_DATA_FLOW_CTR_CONFIG, {}, Buffer.from(GROUP));
    expect(await bounds()).not.toContain('4711');
  });

  it('deletes expired logs on request and keeps data in use (329, 306, 316)', async () => {
    for (let i = 0; i < 40; i++) await broker.send(TOPIC, Buffer.alloc(8000, 'x'));
    const oldest = async () => offsetIn(await broker.invoke(RequestCode.GET_MIN_OFFSET, QUEUE));
    expect(await oldest()).toBe(0);
    await broker.until('the oldest log is deleted', async () => {
      expect((await broker.invoke(RequestCode.DELETE_EXPIRED_COMMITLOG)).code).toBe(ResponseCode.SUCCESS);
      return (await oldest()) > 0;
    });
    for (const code of [RequestCode.CLEAN_EXPIRED_CONSUMEQUEUE, RequestCode.CLEAN_UNUSED_TOPIC]) {
      expect((await broker.invoke(code)).code).toBe(ResponseCode.SUCCESS);
    }
    expect((await broker.pull(TOPIC, 42)).code).toBe(ResponseCode.SUCCESS);
  });
});
