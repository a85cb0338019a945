import { delayLevels, capabilities } from '@batonmq/broker';
import { encodeBatch, pair } from '@batonmq/message';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { createProxy } from '../../support/proxied-run';
import { RawClient, bodiesOf, settle } from '../../support/raw-client';

async function start(installed = [delayLevels]) {
  const cluster = new SimulatedCluster({ seed: 1, brokers: 1, controllers: 1, capabilities: installed });
  await cluster.start();
  await cluster.createTopic('Orders', 1);
  const client = new RawClient(cluster);
  const send = (...args: Parameters<RawClient['beginSend']>) => settle(cluster, client.beginSend(...args));
  return { cluster, client, send };
}

const rejectionFor = (name: string) => ({
  code: ResponseCode.MESSAGE_ILLEGAL,
  remark: expect.stringContaining(`needs the capability "${name}"`),
});
const TIMER = pair('TIMER_DELAY_MS', '3600000');

describe('a broker with only delay levels', () => {
  it.each([
    ['timers', TIMER],
    ['timers', pair('TIMER_DELAY_SEC', '3600')],
    ['timers', pair('TIMER_DELIVER_MS', '4000000000000') + pair('DELAY', '0')],
    ['transactions', pair('TRAN_MSG', 'true') + pair('PGROUP', 'shop')],
    ['liteTopics', pair('__LITE_TOPIC', 'room')],
    ['replies', pair('REPLY_TO_CLIENT', 'me')],
  ])('rejects a message that needs %s, alone and in a batch: %j', async (name, properties) => {
    const { cluster, client, send } = await start();
    const batch = (inner: string, outer: string) => {
      const header = {
        a: 'shop',
        b: 'Orders',
        c: 'TBW102',
        d: '1',
        e: '0',
        f: '0',
        g: '1',
        h: '0',
        i: outer,
        m: 'true',
      };
      const body = encodeBatch(['', inner].map((one) => ({ body: Buffer.from('x'), properties: one })));
      const request = { code: RequestCode.SEND_BATCH_MESSAGE, header, body };
      return settle(cluster, client.remoting.invoke(cluster.master!.address, request, 10_000));
    };
    for (const response of [await send('x', properties), await batch(properties, ''), await batch('', properties)]) {
      expect(response).toMatchObject(rejectionFor(name));
    }
    expect(await batch('', '')).toMatchObject({ code: 0 });
    expect(bodiesOf(await client.pull(0))).toHaveLength(2);
  });

  it.each([
    ['priorities', { 'message.type': 'PRIORITY' }],
    ['compaction', { 'cleanup.policy': 'COMPACTION' }],
  ])('rejects a message to an existing topic that needs %s', async (name, attributes) => {
    const { cluster, send } = await start();
    const { topics } = cluster.master!.service!.core;
    topics.put({ ...topics.get('Orders')!, attributes });
    await cluster.world.run(100);
    expect(await send('x', pair('_SYS_MSG_PRIORITY_', '1'))).toMatchObject(rejectionFor(name));
  });

  it.each([
    ['a delivered timer message that is forwarded', TIMER + pair('TIMER_OUT_MS', '1'), {}],
    ['a delay level, which overrides a timer', TIMER + pair('DELAY', '1'), {}],
    ['a priority that its topic ignores', pair('_SYS_MSG_PRIORITY_', '1'), {}],
    [
      "a consumer's retry of a message from a complete broker",
      pair('TRAN_MSG', 'true') + pair('REPLY_TO_CLIENT', 'me') + pair('DELAY', '3'),
      { b: '%RETRY%billing', j: '1' },
    ],
  ])('accepts %s', async (_what, properties, fields) => {
    const { send } = await start();
    expect(await send('x', properties, fields)).toMatchObject({ code: 0 });
  });

  it('names the capability to a pop consumer, and to a client of the proxy', async () => {
    const { cluster, client } = await start();
    expect(await settle(cluster, client.pop(0))).toMatchObject({
      code: ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
      remark: expect.stringContaining('capability "pop"'),
    });
    const grpc = createProxy(cluster, 'proxy', { enableTopicMessageTypeCheck: false }).client('c');
    const deliveryTimestamp = { seconds: Math.floor(cluster.client('clock').clock.wallMs() / 1000) + 3600 };
    const systemProperties = { messageId: 'one', deliveryTimestamp };
    const messages = [{ topic: { name: 'Orders' }, systemProperties, body: Buffer.from('x') }];
    const outcome = await settle(cluster, grpc.invoke('SendMessage', { messages }).then(JSON.stringify, String));
    expect(outcome).toMatch(/needs the capability \\?"timers/);
  });
});

it('a complete broker has no check for absent capabilities, so their names are right', async () => {
  const { cluster } = await start([...capabilities]);
  const { putHooks, topics } = cluster.master!.service!.core;
  const attributes = { 'message.type': 'PRIORITY', 'cleanup.policy': 'COMPACTION' };
  topics.put({ ...topics.get('Orders')!, attributes });
  const names = ['TIMER_DELAY_MS', 'TRAN_MSG', '__LITE_TOPIC', 'REPLY_TO_CLIENT', '_SYS_MSG_PRIORITY_'];
  for (const name of names) {
    const message = { topic: 'Orders', properties: pair(name, 'true') + pair('KEYS', 'k'), sysFlag: 0 };
    expect(putHooks.rejectionOf(message as never)?.remark ?? '').not.toContain('capability');
  }
});
