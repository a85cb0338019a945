import { Consumer, LiteConsumer, PullConsumer, SimpleConsumer, type Delivery } from '@batonmq/client';
import { PROPERTY, pair } from '@batonmq/message';
import { PARENT, liteFixture } from '../broker/lite-topics/fixture';
import { clientFixture, recordingLog, text } from '../support/client-fixture';
import { RawClient } from '../support/raw-client';

const ZLIB = 0x301;
const LARGE = 'x'.repeat(9000);
const DEAD_LETTER = { body: Buffer.from('not zlib'), sysFlag: ZLIB, failureReason: expect.stringContaining('corrupt') };

describe('an unreadable body is reported and becomes a dead letter with its stored bytes', () => {
  it.each(['concurrent', 'ordered', 'pull', 'simple'])('%s consumer', async (kind) => {
    const { cluster, member, producer, run, deadLetters } = await clientFixture();
    await new RawClient(cluster).send('not zlib', '', { b: 'orders', f: String(ZLIB) });
    await run(producer.send({ topic: 'orders', body: LARGE }));
    const { log, codes } = recordingLog();
    const options = { ...member, log };
    let received: Delivery[] = [];
    if (kind === 'pull') received = await run(new PullConsumer(options).receive());
    else if (kind === 'simple') received = await run(new SimpleConsumer(options).receive());
    else await run(new Consumer({ ...options, ordered: kind === 'ordered' }, (one) => received.push(one)).start());
    expect(await deadLetters()).toMatchObject([DEAD_LETTER]);
    expect([received.map(text), codes]).toEqual([[LARGE], ['UNREADABLE_BODY']]);
  });

  it('lite consumer', async () => {
    const { cluster, client, admin, run, send } = await liteFixture();
    await new RawClient(cluster).send('not zlib', pair(PROPERTY.liteTopic, 'a'), { b: PARENT, f: String(ZLIB) });
    await send('a', LARGE);
    const received: string[] = [];
    const options = { ...client, group: 'gateway', topic: PARENT };
    await run(new LiteConsumer(options, (one) => received.push(text(one))).subscribe('a'));
    await cluster.world.run(3000);
    expect(received).toEqual([LARGE]);
    expect(await run(admin.messages.all('%DLQ%gateway'))).toMatchObject([DEAD_LETTER]);
  });
});

it('a large reply is decompressed', async () => {
  const { producer, run, consume } = await clientFixture();
  await consume({}, (request) => producer.reply(request, LARGE));
  expect(String((await run(producer.request({ topic: 'orders', body: '?' }))).body)).toBe(LARGE);
});

it('a producer refuses a body that a consumer would not decompress', async () => {
  const { producer, run } = await clientFixture();
  const sent = producer.send({ topic: 'orders', body: Buffer.alloc(64 * 1024 * 1024 + 1) });
  await expect(run(sent)).rejects.toMatchObject({ code: 'BAD_OPTION' });
});
