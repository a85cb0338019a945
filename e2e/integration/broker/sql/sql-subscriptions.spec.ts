import { Requests } from '@batonmq/protocol';
import { RemotingClient, RequestCode, ResponseCode } from '@batonmq/remoting';
import { decodeMessages } from '@batonmq/message';
import { OneBroker, pair } from '../../support/timed-runs';

const TOPIC = 'Prices';
const EXPENSIVE = 'price > 90';
const COUNT = 100;

describe('SQL subscriptions', () => {
  const one = new OneBroker(1, { enablePropertyFilter: 'true' });
  let client: RemotingClient;
  const address = (): string => `${one.world.machine('broker').address}:10911`;

  const pull = async (subscription: string, from = 0): Promise<string[]> => {
    const bodies: string[] = [];
    for (let queueOffset = from, end = from + 1; queueOffset < end;) {
      const header = Requests.PullMessage.header.encode({
        consumerGroup: 'dear',
        topic: TOPIC,
        queueId: 0,
        queueOffset,
        maxMsgNums: 32,
        sysFlag: 4,
        commitOffset: 0,
        suspendTimeoutMillis: 0,
        subVersion: 0,
        subscription,
        expressionType: 'SQL92',
      });
      const request = { code: RequestCode.PULL_MESSAGE, header };
      const { body, extFields } = await one.wait(client.invoke(address(), request, 30_000));
      bodies.push(...decodeMessages(body ?? Buffer.alloc(0)).map((message) => String(message.body)));
      queueOffset = Number(extFields['nextBeginOffset']);
      end = Number(extFields['maxOffset']);
    }
    return bodies;
  };
  const subscribe = async (subString: string, subVersion: number): Promise<void> => {
    const subscription = { topic: TOPIC, subString, expressionType: 'SQL92', subVersion };
    const consumer = { groupName: 'dear', consumeType: 'CONSUME_PASSIVELY', messageModel: 'CLUSTERING' };
    const data = { clientID: 'one', consumerDataSet: [{ ...consumer, subscriptionDataSet: [subscription] }] };
    const body = Buffer.from(JSON.stringify(data));
    await one.wait(client.invoke(address(), { code: RequestCode.HEART_BEAT, body }, 30_000));
  };
  const send = async (): Promise<void> => {
    for (let price = 0; price < COUNT; price++) await one.send(TOPIC, String(price), pair('price', String(price)));
  };
  const dear = Array.from({ length: 9 }, (_, i) => String(91 + i));

  beforeAll(async () => {
    client = new RemotingClient(one.world.machine('reader').boot());
    await one.start();
    await send();
    await subscribe(EXPENSIVE, 1);
  });
  afterAll(() => one.stop());

  it('apply to messages that were stored earlier', async () => {
    expect(await pull(EXPENSIVE)).toEqual(dear);
  });

  it('wait for the heartbeat of a newer subscription, because clients do not evaluate SQL', async () => {
    const codeOf = async (subVersion: number): Promise<number> => {
      const header = Requests.PullMessage.header.encode({
        consumerGroup: 'dear',
        topic: TOPIC,
        queueId: 0,
        queueOffset: 0,
        maxMsgNums: 32,
        sysFlag: 0,
        commitOffset: 0,
        suspendTimeoutMillis: 0,
        subVersion,
        expressionType: 'SQL92',
      });
      return (await one.wait(client.invoke(address(), { code: RequestCode.PULL_MESSAGE, header }, 30_000))).code;
    };
    expect([await codeOf(1), await codeOf(2)]).toEqual([0, ResponseCode.SUBSCRIPTION_NOT_LATEST]);
  });

  it('lose nothing when the filter changes, nor in a restart', async () => {
    await send();
    await subscribe('price < 3', 2);
    expect(await pull('price < 3', COUNT)).toEqual(['0', '1', '2']);
    await one.stop();
    await one.start();
    await subscribe('price < 3', 2);
    expect(await pull('price < 3', COUNT)).toEqual(['0', '1', '2']);
    await send();
    expect(await pull('price < 3', 2 * COUNT)).toEqual(['0', '1', '2']);
  });
});
