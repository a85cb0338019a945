// The store of the large-store benchmark, and its slow disk.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { MessageStore } from '@batonmq/broker-store';
import { nodeHost, silentLog } from '@batonmq/host';
import { pair } from '@batonmq/message';

export const QUEUES_PER_TOPIC = 16;
const TOPICS = 64;
const BODY = Buffer.alloc(4000, 'x');
const MESSAGES_PER_TICK = 1000;

/** Compiles slow-disk.c. @returns the value for LD_PRELOAD */
export function slowDiskLibrary(directory) {
  const library = join(directory, 'slow-disk.so');
  execFileSync('gcc', [
    '-std=c23',
    '-shared',
    '-fPIC',
    '-o',
    library,
    fileURLToPath(new URL('slow-disk.c', import.meta.url)),
  ]);
  return library;
}

/** Removes the files of a store from the page cache. */
export function evict(root) {
  execFileSync('sync', ['--file-system', root]);
  const dropFile = ['dd', 'if={}', 'iflag=nocache', 'count=0', 'status=none'];
  execFileSync('find', [root, '-ignore_readdir_race', '-type', 'f', '-exec', ...dropFile, ';']);
}

/** Writes a store whose messages are spread at random over the queues of the topics `t0` to `t63`. */
export async function fill(root, bytes, fileBytes) {
  const store = new MessageStore(nodeHost(silentLog), {
    storePathRootDir: root,
    mappedFileSizeCommitLog: fileBytes,
    scrubBytesPerSecond: 0,
    flushDiskType: 'ASYNC_FLUSH',
  });
  await store.load();
  await store.start();
  for (let count = 1; store.log.maxOffset() < bytes; count++) {
    const put = store.put({
      topic: `t${Math.floor(Math.random() * TOPICS)}`,
      queueId: Math.floor(Math.random() * QUEUES_PER_TOPIC),
      flag: 0,
      sysFlag: 0,
      bornTimestamp: Date.now(),
      bornHost: { host: '127.0.0.1', port: 1 },
      reconsumeTimes: 0,
      preparedTransactionOffset: 0,
      body: BODY,
      properties: pair('UNIQ_KEY', String(count).padStart(32, '0')),
    });
    if (put.status !== 'PUT_OK') throw new Error(put.reason);
    if (count % MESSAGES_PER_TICK === 0) await store.whenDispatched(put.endOffset);
  }
  await store.stop();
}
