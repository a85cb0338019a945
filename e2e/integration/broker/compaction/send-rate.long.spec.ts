import { encodeBatch, pair } from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import { COMPACTED, Group } from '../../support/replica-group';

const topic = 'Prices';
/** More than the copier copies in two calls. */
const COUNT = 20_000;
const BATCH = 500;

async function afterBurst(): Promise<Group> {
  const group = await Group.start({
    maxMessageSize: String(1 << 20),
    mappedFileSizeCommitLog: String(8 << 20),
    mappedFileSizeConsumeQueue: '600000',
    compactionMappedFileSize: String(8 << 20),
    compactionCqMappedFileSize: '2000000',
  });
  await group.createTopic(topic, COMPACTED);
  const header = { a: 'shop', b: topic, c: 'TBW102', d: '1', e: '0', f: '0', g: '1', h: '0', i: '', m: 'true' };
  for (let sent = 0; sent < COUNT; sent += BATCH) {
    const message = (i: number) => ({ flag: 0, body: Buffer.from('m'), properties: pair('KEYS', `k${sent + i}`) });
    const body = encodeBatch(Array.from({ length: BATCH }, (_, i) => message(i)));
    expect(await group.invoke(RequestCode.SEND_BATCH_MESSAGE, header, body)).toMatchObject({ code: 0 });
  }
  return group;
}

it('copies a burst to the compacted queue of a slave that has no readers', async () => {
  const group = await afterBurst();
  await group.cluster.world.run(1500);
  const { queues } = group.slave.service!.core;
  expect(queues.getMessages(topic, 0, 0, 1, 1).maxOffset).toBe(COUNT);
});

it('does not move a consumer back while the compacted queue is behind', async () => {
  const group = await afterBurst();
  const { queues } = group.master.service!.core;
  expect(queues.getMessages(topic, 0, COUNT - 1, 32, 1 << 20)).toMatchObject({ count: 1, nextBeginOffset: COUNT });
});
