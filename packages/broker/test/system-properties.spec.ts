import { decodeMessage, pair, parseOffsetMessageId, propertyOf, withProperty } from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import { BrokerFixture, clientBatch } from './broker-fixture';

describe('system properties', () => {
  const broker = new BrokerFixture();
  const stored = async (topic: string, offset = 0): Promise<string> =>
    decodeMessage((await broker.pullSome(topic, offset)).body as Buffer).properties;
  beforeAll(() => broker.start());
  afterAll(() => broker.end());

  it("replace the client's values", async () => {
    const forged = ['CLUSTER', 'MSG_REGION', 'TRACE_ON', 'POP_CK', 'REAL_TOPIC'].map((name) => pair(name, 'forged'));
    await broker.send('Single', 'x', {
      properties: forged.join('') + pair('TIMER_OUT_MS', '') + pair('TIMER_DELAY_MS', '50'),
    });
    expect(await stored('Single')).not.toContain('forged');
  });

  it('include no pop handle from a batch', async () => {
    await broker.send('Batch', clientBatch(['a', 'b'], pair('POP_CK', 'forged') + pair('TAGS', 'é')), { batch: true });
    const properties = await stored('Batch', 1);
    expect([propertyOf(properties, 'POP_CK'), propertyOf(properties, 'TAGS')]).toEqual([undefined, 'é']);
  });

  it('do not delay the dead letter of an orderly consumer', async () => {
    await broker.send('%RETRY%orderly', 'x', {
      properties: pair('DELAY', '19'),
      reconsumeTimes: 17,
      maxReconsumeTimes: 16,
    });
    expect(propertyOf(await stored('%DLQ%orderly'), 'DELAY')).toBe('-1');
  });

  it('identify the origin of a dead letter by its offset id', async () => {
    const { msgId } = (await broker.send('Failing', 'x')).extFields;
    const offset = String(parseOffsetMessageId(String(msgId)).physicalOffset);
    await broker.invoke(RequestCode.CONSUMER_SEND_MSG_BACK, {
      group: 'g',
      offset,
      delayLevel: '-1',
      originMsgId: 'a\u0002TAGS\u0001forged',
    });
    const properties = await stored('%DLQ%g');
    expect([propertyOf(properties, 'ORIGIN_MESSAGE_ID'), propertyOf(properties, 'TAGS')]).toEqual([msgId, undefined]);
  });

  it('cannot be injected through a value', () => {
    expect(() => withProperty('', 'KEYS', 'a\u0002DELAY\u00011')).toThrow('0x02');
  });
});
