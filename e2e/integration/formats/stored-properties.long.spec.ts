// The guard of the properties that BatonMQ adds to messages: docs/decisions/0042-format-version.md.
import { Consumer, NonRetryableError, PullConsumer } from '@batonmq/client';
import { FORMAT_VERSION } from '@batonmq/host/internals';
import { SEND_ID } from '@batonmq/protocol';
import { RequestCode } from '@batonmq/remoting';
import { CLOCK_WENT_BACK, allowErrorLogs } from '../support/error-logs';
import { createProxy } from '../support/proxied-run';
import { fixtureDirectory, fixtureNames, readFixture, writeNewFixture, type FileSet } from './fixture-files';
import { outlineOf } from './outline';
import { StoredBroker } from './stored-broker';

const OWN = { colour: 'red' };
const clientOf = ({ cluster }: StoredBroker) => ({ host: cluster.client('app'), nameServers: cluster.namesrvAddress });

/** Sends as a proxy does. */
function forward({ group }: StoredBroker) {
  const i = 'UNIQ_KEY\u0001forwarded\u0002colour\u0001red\u0002';
  return group.invoke(RequestCode.SEND_MESSAGE_V2, { b: 'Forwarded', e: '0', i, [SEND_ID]: 'abc' }, 'x');
}

async function writeDeadLetter(broker: StoredBroker): Promise<void> {
  await broker.group.send('Failing', 1, OWN);
  const consumer = new Consumer({ ...clientOf(broker), group: 'billing', topic: 'Failing' }, () => {
    throw new NonRetryableError('negative amount');
  });
  let isDead = false;
  consumer.on('deadLetter', () => {
    isDead = true;
  });
  await broker.run(consumer.start());
  await broker.cluster.until('there is a dead letter', 30_000, () => isDead);
  await broker.run(consumer.stop());
}

async function writeProperties() {
  const broker = await StoredBroker.start();
  const { group, core, cluster } = broker;
  for (const topic of ['Failing', 'Forwarded', 'Payments', 'Delayed']) await group.createTopic(topic);
  await cluster.world.run(2000);
  await writeDeadLetter(broker);
  await forward(broker);

  // With access control, all other requests would need credentials too.
  const user = jest.spyOn(core.tenants, 'userOf').mockReturnValue('shop');
  await group.send('Payments', 1, { ...OWN, TRAN_MSG: 'true', PGROUP: 'shop', UNIQ_KEY: 'open' }, { sysFlag: 4 });
  user.mockRestore();

  // One message gets a store time an hour ahead, and so do all after it.
  const wallMs = core.host.clock.wallMs.bind(core.host.clock);
  const clock = jest.spyOn(core.host.clock, 'wallMs').mockImplementation(() => wallMs() + 3_600_000);
  await group.send('Failing');
  clock.mockRestore();
  await group.send('Delayed', 1, { ...OWN, DELAY: '6' });
  await group.send('Delayed', 1, { ...OWN, TIMER_DELAY_SEC: '150' });
  await cluster.world.run(2000);
  return broker.kill().store;
}

beforeEach(() => allowErrorLogs(CLOCK_WENT_BACK));

it('writes the same properties as the fixture of its format version', async () => {
  const store = await writeProperties();
  const directory = fixtureDirectory(`format-${FORMAT_VERSION}-properties`);
  if (process.env['REWRITE'] === '1') writeNewFixture(directory, store);
  const propertiesIn = (files: FileSet) => outlineOf(files).filter((line) => line.includes(' has '));
  expect(propertiesIn(store)).toEqual(propertiesIn(readFixture(directory)));
});

describe.each(fixtureNames(/-properties/))('in the store %s', (name) => {
  let broker: StoredBroker;
  let proxy: ReturnType<typeof createProxy>;
  beforeAll(async () => {
    allowErrorLogs(CLOCK_WENT_BACK);
    broker = await StoredBroker.start({ store: readFixture(fixtureDirectory(name)), bucket: new Map() });
    proxy = createProxy(broker.cluster);
    await broker.cluster.world.run(2000);
  });

  /** The user properties of each message that a gRPC consumer gets. */
  async function receive(topic: string) {
    const messageQueue = { topic: { name: topic }, broker: { name: 'broker-a' } };
    const responses = await broker.run(proxy.client('reader').receive(8, { group: { name: topic }, messageQueue }));
    return responses.flatMap(({ message }) => (message === undefined ? [] : [message.userProperties]));
  }

  it('a dead letter has its reason', async () => {
    const consumer = new PullConsumer({ ...clientOf(broker), group: 'support', topic: '%DLQ%billing' });
    expect(await broker.run(consumer.receive())).toMatchObject([{ failureReason: 'negative amount' }]);
    await broker.run(consumer.stop());
  });

  it("a forwarded send has only its producer's properties", async () => {
    expect(await receive('Forwarded')).toEqual([OWN]);
  });

  it("a user's open transaction is committed without the mark of that user", async () => {
    const commitLogOffset = String(broker.core.store.logOffsetOf('RMQ_SYS_TRANS_HALF_TOPIC', 0, 0));
    const header = { producerGroup: 'shop', topic: 'Payments', msgId: 'open', tranStateTableOffset: '0' };
    await broker.group.invoke(RequestCode.END_TRANSACTION, { ...header, commitOrRollback: '8', commitLogOffset });
    expect(await receive('Payments')).toEqual([{ ...OWN, __transactionId__: 'open' }]);
  });

  it('delayed messages wait by the clock of their put, and do not show it', async () => {
    await broker.cluster.world.run(60_000);
    expect(await receive('Delayed')).toEqual([OWN, OWN]);
  });
});
