import { decodeMessages, pair, parseOffsetMessageId, HALF_TOPIC } from '@batonmq/message';
import { RequestCode, ResponseCode, writeJson, type RemotingCommand } from '@batonmq/remoting';
import { operators } from '../src/capabilities/operators/operators';
import { BrokerFixture } from './broker-fixture';

const { SUCCESS, SYSTEM_ERROR } = ResponseCode;
/** With IPv4 hosts. */
const BODY_AT = 88;

const idOf = ({ extFields }: RemotingCommand): string => String(extFields['msgId']);
const offsetOf = (sent: RemotingCommand): number => parseOffsetMessageId(idOf(sent)).physicalOffset;

describe('a commit log offset from a client', () => {
  const broker = new BrokerFixture({ enableLmq: 'true', enableMultiDispatch: 'true' }, [operators]);
  beforeAll(() => broker.start());
  afterAll(() => broker.end());

  const view = (offset: number, more = {}) => broker.invoke(RequestCode.VIEW_MESSAGE_BY_ID, { offset, ...more });
  const sendBack = (offset: number) =>
    broker.invoke(RequestCode.CONSUMER_SEND_MSG_BACK, { offset, group: 'readers', delayLevel: -1 });

  /** Stores a copy of a real record as a message body, with the offset of that body in its header. */
  async function imitate(real: RemotingCommand, queueOffset?: bigint): Promise<number> {
    const copy = Buffer.from((await view(offsetOf(real))).body as Buffer);
    const last = offsetOf(await broker.send('Carrier', 'x'));
    const offset = last + ((await view(last)).body as Buffer).length + BODY_AT;
    copy.writeBigInt64BE(BigInt(offset), 28);
    if (queueOffset !== undefined) copy.writeBigInt64BE(queueOffset, 20);
    await view(offsetOf(await broker.send('Carrier', copy)));
    expect((await view(offset, { batonForRepair: true })).body).toEqual(copy);
    return offset;
  }

  it.each([undefined, -1n, 1n << 40n, (1n << 63n) - 1n])(
    'is rejected inside a body that claims the queue offset %s',
    async (queueOffset) => {
      const real = await broker.send('Orders', 'real', { properties: pair('INNER_MULTI_DISPATCH', '%LMQ%a') });
      const offset = await imitate(real, queueOffset);
      expect((await view(offset)).code).toBe(SYSTEM_ERROR);
      expect((await sendBack(offset)).remark).toContain('there is no message');
      expect((await sendBack(offsetOf(real))).code).toBe(SUCCESS);
    },
  );

  it.each([8, 12])('ends a transaction (%i) only at the real half message', async (commitOrRollback) => {
    const properties = pair('TRAN_MSG', 'true') + pair('PGROUP', 'payers') + pair('UNIQ_KEY', `t${commitOrRollback}`);
    const half = await broker.send('Bills', 'half', { properties });
    const header = { producerGroup: 'payers', tranStateTableOffset: half.extFields['queueOffset'], commitOrRollback };
    const end = (commitLogOffset: number) => broker.invoke(RequestCode.END_TRANSACTION, { ...header, commitLogOffset });
    expect(decodeMessages((await view(offsetOf(half))).body as Buffer)[0]?.topic).toBe(HALF_TOPIC);
    expect((await end(await imitate(half))).remark).toContain('there is no half message');
    expect((await end(offsetOf(half))).code).toBe(SUCCESS);
  });

  it('is delivered directly to a consumer only if it is real', async () => {
    const delivered: string[] = [];
    broker.client.handle(RequestCode.CONSUME_MESSAGE_DIRECTLY, ({ body }) => {
      delivered.push(...decodeMessages(body as Buffer).map((message) => String(message.body)));
      return { code: SUCCESS };
    });
    const consumer = { groupName: 'readers', consumeType: 'CONSUME_PASSIVELY', messageModel: 'CLUSTERING' };
    await broker.invoke(RequestCode.HEART_BEAT, {}, writeJson({ clientID: 'c', consumerDataSet: [consumer] }));
    const real = await broker.send('Orders', 'real');
    const imitated = idOf(real).slice(0, 16) + (await imitate(real)).toString(16).padStart(16, '0');
    for (const msgId of [imitated, idOf(real)]) {
      await broker.invoke(RequestCode.CONSUME_MESSAGE_DIRECTLY, { consumerGroup: 'readers', clientId: 'c', msgId });
    }
    expect(delivered).toEqual(['real']);
  });

  it('needs an LMQ once its topic is deleted, except for a repair', async () => {
    const inLmq = offsetOf(await broker.send('Rooms', 'a', { properties: pair('INNER_MULTI_DISPATCH', '%LMQ%b') }));
    const plain = offsetOf(await broker.send('Rooms', 'b'));
    expect((await broker.invoke(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Rooms' })).code).toBe(SUCCESS);
    expect((await sendBack(inLmq)).code).toBe(SUCCESS);
    expect((await view(plain)).code).toBe(SYSTEM_ERROR);
    expect((await view(plain, { batonForRepair: true })).code).toBe(SUCCESS);
  });
});
