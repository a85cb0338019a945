import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Host, nodeHost, silentLog } from '@batonmq/host';
import { type AcceptedPut, type MessageInput, MessageStore, type PutResult, type StoreOptions } from '../src/index';
import { KillableHost } from './killable-host';

const roots: string[] = [];

export function tempRoot(): string {
  const root = mkdtempSync(join(tmpdir(), 'store-spec-'));
  roots.push(root);
  return root;
}

export function removeTempRoots(): void {
  for (const root of roots.splice(0)) rmSync(root, { recursive: true, force: true });
}

export function testOptions(root: string, more: Partial<StoreOptions> = {}): StoreOptions {
  return {
    storePathRootDir: root,
    mappedFileSizeCommitLog: 64 << 10,
    mappedFileSizeConsumeQueue: 2000,
    // The simulated disk copies a whole file at each sync, and the default is 13.8 MB.
    mapperFileSizeBatchConsumeQueue: 46_000,
    maxHashSlotNum: 100,
    maxIndexNum: 400,
    diskSpaceWarningLevelRatio: 90,
    // Most tests need a log whose tail is not synced, and a store without readers that still deletes early.
    flushDiskType: 'ASYNC_FLUSH',
    cleanFileForciblyEnable: true,
    storeHost: { host: '192.168.0.10', port: 10911 },
    ...more,
  };
}

export function message(
  topic: string,
  queueId: number,
  body: string | Buffer,
  more: Partial<MessageInput> = {},
): MessageInput {
  return {
    topic,
    queueId,
    flag: 0,
    sysFlag: 0,
    bornTimestamp: 1_700_000_000_000,
    bornHost: { host: '127.0.0.1', port: 52100 },
    reconsumeTimes: 0,
    preparedTransactionOffset: 0,
    body: typeof body === 'string' ? Buffer.from(body) : body,
    properties: '',
    ...more,
  };
}

/** Narrows the result of a put that the test expects to succeed. */
export function accepted(put: PutResult): AcceptedPut {
  if (put.status !== 'PUT_OK') throw new Error(`${put.status}: ${put.reason}`);
  return put;
}

/** A host with the given boot id. Change it to simulate a power loss. */
export function hostOfBoot(bootId: string | undefined): Host {
  const host = nodeHost(silentLog);
  return { ...host, machine: { ...host.machine, bootId } };
}

/** A running store. `kill` leaves the files as a killed process would. */
export class Fixture {
  private constructor(
    readonly store: MessageStore,
    readonly root: string,
    readonly kill: () => Promise<void>,
  ) {}

  static async open(
    root: string,
    more: Partial<StoreOptions> = {},
    host: Host = nodeHost(silentLog),
  ): Promise<Fixture> {
    const killable = new KillableHost(host);
    const store = new MessageStore(killable.host, testOptions(root, more));
    await store.load();
    await store.start();
    return new Fixture(store, root, () => killable.kill());
  }

  /** Puts and waits until it is written and dispatched. */
  async put(...messages: MessageInput[]): Promise<number> {
    let end = 0;
    for (const each of messages) end = accepted(this.store.put(each)).endOffset;
    await this.store.whenDurable(end);
    if (!this.store.options.enableControllerMode) await this.store.whenDispatched(end);
    return end;
  }
}
