import {
  BatchConsumer,
  NonRetryableError,
  Producer,
  PullConsumer,
  SimpleConsumer,
  type Delivery,
} from '@batonmq/client';
import { PARENT, liteFixture } from '../broker/lite-topics/fixture';
import { clientFixture, text } from '../support/client-fixture';

const BODIES = ['first', 'second', 'third'].map((word) => word.padEnd(200, '.'));
const MESSAGES = BODIES.map((body) => ({ topic: 'orders', body, keys: 'key', properties: { mine: 'yes' } }));
const INTACT = BODIES.map((body) => `${body} yes key`);

/** Returns what the message holds, and then changes and transfers all that it can reach. */
function readAndSpoil(message: Delivery): string {
  const seen = `${text(message)} ${message.properties.get('mine')} ${message.keys.join()}`;
  (message.properties as Map<string, string>).set('mine', 'no').set('KEYS', 'other');
  (message.keys as string[]).push('other');
  const memory = message.body.buffer as ArrayBuffer;
  new Uint8Array(memory).fill(33);
  structuredClone(memory, { transfer: [memory] });
  return seen;
}

async function withMessages() {
  const fixture = await clientFixture();
  await fixture.run(fixture.producer.sendBatch(MESSAGES));
  return fixture;
}

describe('application code that changes and transfers its message', () => {
  it.each([
    ['a delayed retry', { retryDelayMs: 1000 }],
    ['a retry in place', { ordered: true }],
  ])('spoils no other message, %s or the dead letter', async (_, options) => {
    const { consume, until, deadLetters } = await withMessages();
    const seen: string[] = [];
    const announced: string[] = [];
    const consumer = await consume({ ...options, maxRetries: 1 }, (message) => {
      seen.push(readAndSpoil(message));
      throw new Error('failed');
    });
    consumer.on('error', () => {}).on('deadLetter', ({ message }) => void announced.push(readAndSpoil(message)));
    await until(() => announced.length === 3);
    expect(seen.sort()).toEqual(INTACT.flatMap((one) => [one, one]));
    expect(announced.sort()).toEqual(INTACT);
    expect((await deadLetters()).map(readAndSpoil).sort()).toEqual(INTACT);
  });

  it('spoils neither the rest of a batch nor its second try', async () => {
    const { member, run, until } = await withMessages();
    const seen: string[] = [];
    const consumer = new BatchConsumer(member, (messages) => {
      seen.push(...messages.map(readAndSpoil));
      if (messages.length > 1) throw new Error('failed');
    });
    await run(consumer.on('error', () => {}).start());
    await until(() => seen.length === 6);
    expect(seen).toEqual([...INTACT, ...INTACT]);
  });

  it('spoils no other message of a PullConsumer', async () => {
    const { member, run } = await withMessages();
    const consumer = new PullConsumer(member);
    const first = (await run(consumer.receive({ max: 2 }))).map(readAndSpoil);
    expect([...first, ...(await run(consumer.receive())).map(readAndSpoil)]).toEqual(INTACT);
  });

  it('spoils no other message of a SimpleConsumer, and can still acknowledge', async () => {
    const { member, run, admin, cluster } = await withMessages();
    const consumer = new SimpleConsumer(member);
    const messages = await run(consumer.receive());
    expect(messages.map(readAndSpoil)).toEqual(INTACT);
    await run(consumer.acknowledge(...messages));
    await cluster.world.run(1000);
    expect(await run(admin.lag.of('billing', { topic: 'orders' }))).toMatchObject({ lag: 0 });
  });

  it('spoils no other message and no dead letter of a LiteConsumer', async () => {
    const { cluster, producer, admin, run, until, consume } = await liteFixture();
    for (const message of MESSAGES) await run(producer.send({ ...message, topic: PARENT, liteTopic: 'session' }));
    const seen: string[] = [];
    const { consumer } = await consume('gateway', {}, (message) => {
      seen.push(readAndSpoil(message));
      throw new NonRetryableError('failed');
    });
    await run(consumer.subscribe('session'));
    await until(() => seen.length === 3);
    await cluster.world.run(3000);
    expect(seen).toEqual(INTACT);
    expect((await run(admin.messages.all('%DLQ%gateway'))).map(readAndSpoil)).toEqual(INTACT);
  });

  it('owns the body of a reply and of a transaction check', async () => {
    const { client, producer, run, consume, until } = await clientFixture();
    await consume({}, (request) => producer.reply(request, BODIES[0]!));
    const bodies = [(await run(producer.request({ topic: 'orders', body: '?' }))).body];
    const checkTransaction = async ({ body }: Delivery) => (bodies.push(body) > 0 ? 'rollback' : 'unknown');
    const shop = new Producer({ ...client, group: 'shop', checkTransaction });
    await run(shop.sendInTransaction(MESSAGES[0]!, async () => 'unknown'));
    await until(() => bodies.length === 2);
    expect(bodies.map(({ buffer }) => Buffer.from(buffer).toString())).toEqual([BODIES[0], BODIES[0]]);
  });
});
