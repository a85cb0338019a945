import { Requests } from '@batonmq/protocol';
import { RemotingClient, RequestCode, type ExtFields } from '@batonmq/remoting';
import { decodeMessages } from '@batonmq/message';
import { OneBroker, pair } from '../../support/timed-runs';

const TOPIC = 'Prices';
const BY_SUBSCRIPTION = 4;

describe('SQL filters', () => {
  let one: OneBroker;
  const start = async (enablePropertyFilter: boolean): Promise<void> => {
    one = new OneBroker(1, { enablePropertyFilter: String(enablePropertyFilter) });
    await one.start();
    for (const price of [5, 12, 20, 99]) {
      await one.send(TOPIC, String(price), pair('price', String(price)) + pair('TAGS', 'x'));
    }
  };
  afterEach(() => one.stop());

  const invoke = async (code: number, header: ExtFields): Promise<[number, string]> => {
    const client = new RemotingClient(one.world.machine('reader').boot());
    const address = `${one.world.machine('broker').address}:10911`;
    const { code: responded, remark, body } = await one.wait(client.invoke(address, { code, header }, 30_000));
    const bodies = decodeMessages(body ?? Buffer.alloc(0)).map((message) => String(message.body));
    return [responded, responded === 0 ? bodies.join() : (remark ?? '')];
  };
  const pull = (subscription: string): Promise<[number, string]> =>
    invoke(
      RequestCode.PULL_MESSAGE,
      Requests.PullMessage.header.encode({
        consumerGroup: 'g',
        topic: TOPIC,
        queueId: 0,
        queueOffset: 0,
        maxMsgNums: 32,
        sysFlag: BY_SUBSCRIPTION,
        commitOffset: 0,
        suspendTimeoutMillis: 0,
        subVersion: 0,
        subscription,
        expressionType: 'SQL92',
      }),
    );

  it('apply to pull and pop; a syntax error is rejected with its position', async () => {
    await start(true);
    expect(await pull('price BETWEEN 10 AND 20')).toEqual([0, '12,20']);
    expect(await pull("TAGS = 'x' AND price > 90")).toEqual([0, '99']);
    const [code, remark] = await pull('price >> 3');
    expect([code, remark.split(', ').at(-1)]).toEqual([23, 'at character 8: price >▸> 3']);
    const header = Requests.PopMessage.header.encode({
      consumerGroup: 'p',
      topic: TOPIC,
      queueId: -1,
      maxMsgNums: 32,
      invisibleTime: 60_000,
      pollTime: 0,
      bornTime: 0,
      initMode: 0,
      expType: 'SQL92',
      exp: 'price < 15',
      order: false,
    });
    expect(await invoke(RequestCode.POP_MESSAGE, header)).toEqual([0, '5,12']);
  });

  it('are rejected unless enabled', async () => {
    await start(false);
    expect((await pull('price > 1'))[0]).toBe(1);
  });
});
