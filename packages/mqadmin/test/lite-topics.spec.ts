import { LiteConsumer, NonRetryableError, Producer } from '@batonmq/client';
import { startCluster, type LiveCluster } from '@batonmq/testing';
import { mqadmin } from './command-line';
import { virtual } from './virtual-machine';

jest.mock('@batonmq/host', () => ({
  ...jest.requireActual<object>('@batonmq/host'),
  nodeHost: () => virtual.host,
  freePorts: async (count: number) => virtual.freePorts(count),
}));

describe('mqadmin with lite topics', () => {
  let mq: LiveCluster;
  let consumer: LiteConsumer;
  let onMessage = (): void => {};
  const nextMessage = (): Promise<void> =>
    new Promise((resolve) => {
      onMessage = resolve;
    });
  const run = async (line: string): Promise<string> => {
    const { code, out, error } = await mqadmin(...line.split(' '), '-n', mq.nameServers);
    if (code !== 0) throw new Error(`${line} ended with ${code}: ${error}${out}`);
    return out;
  };

  beforeAll(
    virtual.run(async () => {
      mq = await startCluster({ brokers: 1 });
      await run('updateTopic -c DefaultCluster -t replies -a +message.type=LITE,+lite.topic.expiration=30');
      await run(
        'updateSubGroup -c DefaultCluster -g gateway --attributes +lite.bind.topic=replies,+lite.sub.model=Exclusive',
      );
      const producer = new Producer({ nameServers: mq.nameServers });
      for (const liteTopic of ['slow', 'slow', 'slow', 'bad']) {
        await producer.send({ topic: 'replies', liteTopic, body: 'x' });
      }
      await producer.stop();
      const options = { nameServers: mq.nameServers, group: 'gateway', topic: 'replies', stopTimeoutMs: 0 };
      consumer = new LiteConsumer(options, ({ liteTopic }) => {
        onMessage();
        return liteTopic === 'bad' ? Promise.reject(new NonRetryableError('declined')) : new Promise(() => {});
      }).on('error', () => {});
      await Promise.all([nextMessage(), consumer.subscribe('slow')]);
    }),
  );
  afterAll(
    virtual.run(async () => {
      await consumer?.stop();
      await mq?.stop();
    }),
  );

  it.each([
    ['getBrokerLiteInfo -c DefaultCluster -d', /broker-a +2 +1 +1 +1\n[^]*replies +30 min +gateway/],
    ['getParentTopicInfo -p replies', /broker-a +2 +30 min +gateway/],
    ['getLiteTopicInfo -p replies -l slow -s', /broker-a +0 +3 .* true +gateway\/\S+/],
    ['getLiteGroupInfo -p replies -g gateway', /broker-a +3 [^]*broker-a +slow +3 /],
    ['getLiteGroupInfo -p replies -g gateway -l bad', /broker-a +1 /],
    ['getLiteClientInfo -p replies -g gateway -c nobody', /unknown consumer/],
    ['triggerLiteDispatch -p replies -g gateway', /dispatched to gateway/],
  ])(
    '%s',
    virtual.run(async (line, expected) => expect(await run(line)).toMatch(expected)),
  );

  it(
    'lists the subscriptions of a consumer, and rejects an invalid attribute',
    virtual.run(async () => {
      const [{ batonClients }] = JSON.parse(await run('getLiteGroupInfo -p replies -g gateway --json'));
      expect(await run(`getLiteClientInfo -p replies -g gateway -s -c ${batonClients[0]}`)).toMatch(/ slow$/m);
      await expect(run('updateSubGroup -c DefaultCluster -g g --attributes +lite.sub.model=exclusive')).rejects.toThrow(
        'Shared or Exclusive',
      );
    }),
  );

  it(
    'redrives a dead letter to its lite topic',
    virtual.run(async () => {
      await Promise.all([new Promise((resolve) => consumer.once('deadLetter', resolve)), consumer.subscribe('bad')]);
      await mq.messages('%DLQ%gateway', 1);
      await Promise.all([nextMessage(), mq.admin.deadLetters.redrive('gateway', { topic: 'replies' })]);
    }),
  );
});
