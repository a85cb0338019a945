import { deflateSync } from 'node:zlib';
import { RequestCode, writeJson } from '@batonmq/remoting';
import { pair, SCHEDULE_TOPIC } from '@batonmq/message';
import { replies } from '../src/capabilities/replies/replies';
import { AuthBrokerFixture } from './auth-broker-fixture';

const REPLY_TOPIC = 'DefaultCluster_REPLY_TOPIC';

describe.each([true, false])('the copy of a reply, with authorizationEnabled=%s', (checked) => {
  const work = new AuthBrokerFixture({ authorizationEnabled: String(checked) }, [replies]);
  const reply = async (topic: string, body: string, queueId = 0): Promise<void> => {
    const header = { a: 'p', b: topic, c: 'TBW102', d: '4', e: String(queueId), f: '0', g: '0', h: '0' };
    const i = pair('REPLY_TO_CLIENT', 'himself');
    const response = await work
      .as('shop')
      .invoke(RequestCode.SEND_REPLY_MESSAGE_V2, { ...header, i }, Buffer.from(body));
    expect(response.code).toBe(0);
  };
  const countIn = async (topic: string, queueId: string): Promise<unknown> =>
    (await work.as('admin').invoke(RequestCode.GET_MAX_OFFSET, { topic, queueId })).extFields['offset'];

  const pushed: unknown[] = [];

  beforeAll(async () => {
    await work.start();
    await work.allow('shop', ['Topic:orders']);
    work.client.handle(RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT, ({ extFields, body }) => {
      pushed.push([extFields['sysFlag'], body]);
      return { code: 0 };
    });
    const heartbeat = writeJson({ clientID: 'himself', producerDataSet: [{ groupName: 'p' }] });
    await work.as('shop').invoke(RequestCode.HEART_BEAT, {}, heartbeat);
  });
  afterAll(() => work.end());

  it('is stored in another topic only without authorization', async () => {
    await work.as('admin').send('bills', 'first');
    await reply('bills', 'a reply');
    await work.as('admin').send('bills', 'last');
    expect(await work.bodiesBeforeLast('bills')).toEqual(checked ? ['first'] : ['first', 'a reply']);
  });

  it('is stored in the reply topic and never where sends are forbidden', async () => {
    await reply(SCHEDULE_TOPIC, 'closed');
    await reply(REPLY_TOPIC, 'no such queue', 7);
    await reply(REPLY_TOPIC, 'last');
    expect(await work.bodiesBeforeLast(REPLY_TOPIC)).toEqual([]);
    expect([await countIn(SCHEDULE_TOPIC, '0'), await countIn(REPLY_TOPIC, '7')]).toEqual(['0', '0']);
  });

  it('reaches the producer compressed only without authorization', async () => {
    const header = { a: 'p', b: 'none', c: 'TBW102', d: '4', e: '0', f: '1', g: '0', h: '0' };
    const i = pair('REPLY_TO_CLIENT', 'himself');
    const send = async (body: Buffer) =>
      (await work.as('shop').invoke(RequestCode.SEND_REPLY_MESSAGE_V2, { ...header, i }, body)).code;
    const bomb = deflateSync(Buffer.alloc(5 << 20));
    const small = deflateSync('small');
    pushed.length = 0;
    expect([await send(bomb), await send(small)]).toEqual([checked ? 13 : 0, 0]);
    expect(pushed).toEqual(checked ? [['0', Buffer.from('small')]] : [bomb, small].map((body) => ['1', body]));
  });
});
