import { RemotingClient, RequestCode, signWith, writeJson, type RemotingCommand } from '@batonmq/remoting';
import { pair, parseOffsetMessageId } from '@batonmq/message';
import { Forwarder } from '../src/capabilities/forwarding/forwarder';
import { replies } from '../src/capabilities/replies/replies';
import { AuthBrokerFixture, credentialsOf } from './auth-broker-fixture';

describe('transactions under access control', () => {
  const work = new AuthBrokerFixture(
    {
      transactionTimeOut: '10',
      transactionCheckInterval: '20',
      transactionCheckMax: '100000',
      // Lets a heartbeat claim a user without a valid signature.
      authenticationWhitelist: '34',
      authorizationWhitelist: '34',
    },
    [replies],
  );
  const clients: RemotingClient[] = [];
  const address = (): string => `127.0.0.1:${work.port}`;

  /** @returns the header with which a client of RocketMQ 4 commits it: without a topic */
  async function half(producerGroup: string, msgId: string): Promise<Record<string, string>> {
    const properties = pair('TRAN_MSG', 'true') + pair('PGROUP', producerGroup) + pair('UNIQ_KEY', msgId);
    const { extFields } = await work.as('payer').send('bills', 'a half', { properties });
    const commitLogOffset = String(parseOffsetMessageId(String(extFields['msgId'])).physicalOffset);
    const tranStateTableOffset = String(extFields['queueOffset']);
    return { producerGroup, msgId, commitLogOffset, tranStateTableOffset, commitOrRollback: '8' };
  }

  async function join(groupName: string, credentials: ReturnType<typeof credentialsOf>): Promise<{ asked: number }> {
    const producer = { asked: 0 };
    const client = new RemotingClient(work.host);
    clients.push(client);
    client.signWith(signWith(work.host.checksums, credentials));
    client.handle(RequestCode.CHECK_TRANSACTION_STATE, () => void producer.asked++);
    const body = writeJson({ clientID: 'c', producerDataSet: [{ groupName }] });
    expect((await client.invoke(address(), { code: RequestCode.HEART_BEAT, body }, 30_000)).code).toBe(0);
    return producer;
  }

  beforeAll(async () => {
    await work.start();
    await work.allow('shop', ['Topic:orders']);
    await work.allow('tracer', ['Topic:DefaultCluster_REPLY_TOPIC', 'Topic:RMQ_SYS_TRACE_TOPIC']);
    await work.allow('payer', ['Topic:bills']);
    await work.allow('branch', ['Topic:bills'], ['10.0.0.7']);
  });
  afterAll(async () => {
    for (const client of clients) await client.stop();
    await work.end();
  });

  it('are checked only with producers that may publish to the topic', async () => {
    const others = [
      await join('payers', credentialsOf('shop')),
      await join('payers', credentialsOf('branch')),
      await join('payers', { accessKey: 'payer', secretKey: 'guessed' }),
    ];
    const payer = await join('payers', credentialsOf('payer'));
    await half('payers', 'shown');
    await work.until('three transaction checks', async () => payer.asked >= 3);
    expect(others.map(({ asked }) => asked)).toEqual([0, 0, 0]);
  });

  it.each(['DefaultCluster_REPLY_TOPIC', 'RMQ_SYS_TRACE_TOPIC'])(
    'cannot be opened on %s, which all users share',
    async (topic) => {
      const send = (properties: string) => work.as('tracer').send(topic, 'body', { properties });
      expect((await send('')).code).toBe(0);
      expect((await send(pair('TRAN_MSG', 'true') + pair('PGROUP', 'payers'))).remark).toMatch(
        /does not accept transactional/,
      );
    },
  );

  it('cannot be ended with the message id alone', async () => {
    const header = await half('old', 'known');
    const end = async (user: string, more = {}): Promise<number> =>
      (await work.as(user).invoke(RequestCode.END_TRANSACTION, { ...header, ...more })).code;
    expect(await end('shop')).toBe(16);
    expect(await end('shop', { batonHop: '0', batonSentBy: 'payer' })).toBe(16);
    expect(await end('branch', { batonHop: '0', batonSentBy: 'branch', batonBornAt: '10.0.0.7:1' })).toBe(16);
    expect(await end('payer')).toBe(0);
  });

  it('are committed after a rollback only by their sender, whom no other publisher can prevent', async () => {
    await work.allow('colleague', ['Topic:bills']);
    const header = await half('late', 'revived');
    const end = async (user: string, more = {}): Promise<number> =>
      (await work.as(user).invoke(RequestCode.END_TRANSACTION, { ...header, ...more })).code;
    expect(await end('colleague', { commitOrRollback: '12' })).toBe(0);
    expect(await end('colleague')).toBe(16);
    expect(await end('colleague', { fromTransactionCheck: 'true' })).toBe(16);
    expect(await end('payer')).toBe(0);
    expect(await end('payer', { commitOrRollback: '12' })).toBe(604);
  });

  it('cannot be ended with the offsets alone, even by a publisher of the topic', async () => {
    const header = { ...(await half('new', 'unguessed')), topic: 'bills' };
    const end = async (ids: object): Promise<number> =>
      (await work.as('payer').invoke(RequestCode.END_TRANSACTION, { ...header, ...ids })).code;
    expect(await end({ msgId: 'guessed', transactionId: 'guessed' })).toBe(16);
    expect(await end({ msgId: 'an offset id', transactionId: 'unguessed' })).toBe(0);
  });

  it('are ended with the permissions of the client, not the forwarding slave', async () => {
    const header = await half('old', 'passed-on');
    const watch = { current: () => ({ address: address(), epoch: 0 }), whenChanged: () => () => {} };
    const slave = new Forwarder(work.host, work.as('inner').client, watch, {
      brokerName: 'broker-a',
      forwardTimeout: 30_000,
    });
    const end = async (user: string, from: string, more = {}): Promise<number | undefined> => {
      const request = { code: RequestCode.END_TRANSACTION, extFields: { ...header, ...more, AccessKey: user } };
      return (await slave.forward(request as unknown as RemotingCommand, { remote: from, closed: false }))?.code;
    };
    expect(await end('shop', '10.0.0.7:1')).toBe(16);
    expect(await end('shop', '10.0.0.7:1', { batonSentBy: 'payer' })).toBe(16);
    expect(await end('branch', '10.0.0.8:1')).toBe(16);
    expect(await end('branch', '10.0.0.7:1')).toBe(0);
  });
});
