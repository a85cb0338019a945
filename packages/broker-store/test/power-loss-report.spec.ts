import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { silentLog } from '@batonmq/host';
import type { StoreOptions } from '../src/index';
import { Fixture, hostOfBoot, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

const CONFIRM_OFFSET_AT = 32;
const BODY_AT = 88;
const REPLICA = { enableControllerMode: true };

/** Leaves a store that has confirmed two records, but whose disk has only the first. @returns its directory */
async function withoutLastRecord(flushDiskType: NonNullable<StoreOptions['flushDiskType']>): Promise<string> {
  const root = tempRoot();
  const options = { ...REPLICA, flushDiskType };
  const first = await Fixture.open(root, options, hostOfBoot('before'));
  const syncedEnd = await first.put(message('T', 0, 'synced'));
  first.store.log.setConfirmOffset(syncedEnd);
  await first.store.stop();
  const checkpoint = readFileSync(join(root, 'checkpoint'));

  const second = await Fixture.open(root, options, hostOfBoot('before'));
  const end = await second.put(message('T', 0, 'lost'));
  await second.kill();

  checkpoint.writeBigInt64BE(BigInt(end), CONFIRM_OFFSET_AT);
  writeFileSync(join(root, 'checkpoint'), checkpoint);
  const logPath = join(root, 'commitlog', '0'.repeat(20));
  writeFileSync(logPath, readFileSync(logPath).fill(0, syncedEnd, end));
  return root;
}

async function restart(root: string) {
  const lines: string[] = [];
  const at = (level: string) => (_fields: object, text: string) => void lines.push(`${level}: ${text}`);
  const log = { ...silentLog, warn: at('warn'), error: at('error'), child: () => log };
  const { store } = await Fixture.open(root, REPLICA, { ...hostOfBoot('after'), log });
  const isTailLost = store.log.unsyncedTailLost();
  await store.stop();
  return { lines, isTailLost };
}

it('warns of the unsynced end that a power loss takes with ASYNC_FLUSH', async () => {
  expect(await restart(await withoutLastRecord('ASYNC_FLUSH'))).toEqual({
    lines: [expect.stringMatching(/^warn: the machine stopped before the end of the commit log was synced/)],
    isTailLost: true,
  });
});

it('reports the same loss as corruption with SYNC_FLUSH', async () => {
  const { lines } = await restart(await withoutLastRecord('SYNC_FLUSH'));
  expect(lines).toContainEqual(expect.stringMatching(/^error: commit log is corrupt/));
});

it('reports damage to a synced record as an error, also after a power loss', async () => {
  const root = await withoutLastRecord('ASYNC_FLUSH');
  const logPath = join(root, 'commitlog', '0'.repeat(20));
  writeFileSync(logPath, readFileSync(logPath).fill(0xff, BODY_AT, BODY_AT + 1));
  const { lines } = await restart(root);
  expect(lines).toContainEqual(expect.stringMatching(/^error: .*corrupt/));
});
