import { ForwardingHeader } from '@batonmq/protocol';
import { RequestCode, writeJson, type ExtFields } from '@batonmq/remoting';
import { commandOf } from '@batonmq/remoting/internals';
import { operators } from '../src/capabilities/operators/operators';
import { Forwarder } from '../src/capabilities/forwarding/forwarder';
import { AuthBrokerFixture } from './auth-broker-fixture';

describe('a relayed request under access control', () => {
  const work = new AuthBrokerFixture({}, [operators]);
  beforeAll(() => work.start());
  afterAll(() => work.end());

  it.each([
    [RequestCode.GET_CONSUMER_RUNNING_INFO, ['clientId', 'consumerGroup', 'jstackEnable']],
    [RequestCode.CONSUME_MESSAGE_DIRECTLY, ['brokerName', 'clientId', 'consumerGroup', 'groupSysFlag', 'msgId']],
  ])('%i reaches a client, and returns, with only declared fields', async (code, declared) => {
    let received: ExtFields = {};
    work.client.handle(code, ({ extFields }) => {
      received = extFields;
      return { code: 0, header: { Signature: 'of the client', other: 'x' }, body: writeJson({}) };
    });
    const consumer = { groupName: 'readers', consumeType: 'CONSUME_PASSIVELY', messageModel: 'CLUSTERING' };
    await work
      .as('admin')
      .invoke(RequestCode.HEART_BEAT, {}, writeJson({ clientID: 'c', consumerDataSet: [consumer] }));
    const { msgId } = (await work.send('orders', 'one')).extFields;
    const response = await work.invoke(code, { consumerGroup: 'readers', clientId: 'c', msgId, other: 'x' });
    expect(Object.keys(received).sort()).toEqual(declared);
    expect([response.code, String(response.body), Object.keys(response.extFields)]).toEqual([0, '{}', []]);
  });

  it('fails if the status of a consumer has a name that would collide in the string table', async () => {
    const body = writeJson({ messageQueueTable: {}, ['k'.repeat(100_000)]: 0 });
    work.client.handle(RequestCode.GET_CONSUMER_STATUS_FROM_CLIENT, () => ({ code: 0, body }));
    const heartbeat = writeJson({ clientID: 'c', consumerDataSet: [{ groupName: 'readers' }] });
    await work.as('admin').invoke(RequestCode.HEART_BEAT, {}, heartbeat);
    const header = { group: 'readers', topic: 'orders' };
    expect((await work.invoke(RequestCode.INVOKE_BROKER_TO_GET_CONSUMER_STATUS, header)).remark).toContain(
      'a key of more than',
    );
  });

  it.each([undefined, 'client of a proxy'])(
    'is signed again by a slave with only declared fields, for %s',
    async (user) => {
      let sent: ExtFields | undefined;
      const client = {
        invoke: async (_: string, { header }: { header?: ExtFields }) => {
          sent = header;
          return commandOf({ code: 0 });
        },
        closeIfIdle: () => {},
      };
      const watch = { current: () => ({ address: 'master', epoch: 3 }), whenChanged: () => () => {} };
      const slave = new Forwarder(work.host, { ...client, forUser: () => client }, watch, {
        brokerName: 'broker-a',
        forwardTimeout: 30_000,
        userOf: () => user,
      });
      const known = { topic: 'orders', consumerGroup: 'readers', queueId: '0', lo: 'false' };
      const header = { ...known, other: 'x', AccessKey: 'shop', Signature: 'of shop' };
      await slave.forward(commandOf({ code: RequestCode.QUERY_CONSUMER_OFFSET, header }));
      expect(sent).toEqual({ ...known, ...ForwardingHeader.encodeSome({ hop: 3, sentBy: user ?? 'shop' }) });
    },
  );
});
