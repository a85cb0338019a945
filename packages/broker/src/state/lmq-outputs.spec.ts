import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MessageStore } from '@batonmq/broker-store';
import { nodeHost, silentLog } from '@batonmq/host';
import { LmqOutputs } from './lmq-outputs';
import { systemRecord } from './system-record';

const storePathRootDir = mkdtempSync(join(tmpdir(), 'lmq-outputs-'));
const store = new MessageStore(nodeHost(silentLog), {
  storePathRootDir,
  storeHost: { host: '127.0.0.1', port: 1 },
  mappedFileSizeCommitLog: 2048,
  messageIndexEnable: false,
  enableLmq: true,
  enableMultiDispatch: true,
});
afterAll(async () => {
  await store.stop();
  rmSync(storePathRootDir, { recursive: true });
});

it('finds the outputs to each LMQ across log files, and reads a record once however many LMQs it is in', async () => {
  await store.load();
  await store.start();
  const lmqs = ['%LMQ%a', '%LMQ%b', '%LMQ%c'];
  const put = (topic: string, preparedTransactionOffset: number, properties = ''): void =>
    expect(store.put({ ...systemRecord(topic, '', 0), preparedTransactionOffset, properties }).status).toBe('PUT_OK');
  for (let count = 0; count < 30; count++) put('T', 0, `INNER_MULTI_DISPATCH\x01${lmqs.join()}`);
  put('%LMQ%b', 7);
  await store.whenDispatched(store.log.maxOffset());

  const outputs = new LmqOutputs(store, store.log.maxOffset());
  const reads = jest.spyOn(store, 'recordAtTrustedOffset');
  const searches = jest.spyOn(store, 'queueOffsetAt');
  expect(lmqs.map((lmq) => outputs.has(lmq, 0, 7, 1))).toEqual([false, true, false]);
  expect(outputs.has('%LMQ%b', 0, 8, 1)).toBe(false);
  expect(reads).toHaveBeenCalledTimes(30);
  expect(searches).toHaveBeenCalledTimes(3);
});
