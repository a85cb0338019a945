import { Broker, delayLevels, keysOf, type Capability } from '@batonmq/broker';
import { brokerConfig, readConfig, remotingServerConfig } from '@batonmq/config';
import { decodeMessage, type StoredMessage } from '@batonmq/message';
import { RemotingClient, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';
import { CrashingFiles, World, type SimMachine } from '@batonmq/simulator';
import { TestingError } from '../errors';

const LOG_FILE = `/store/commitlog/${'0'.repeat(20)}`;
const CONFIG = '/store/config';
const LOG_FILE_BYTES = 1 << 16;
const PORT = 10911;
const LIMIT_MS = 60_000;

/** A standalone broker in virtual time, whose log fits in one file and whose process can end at any file operation. */
export class TestBroker {
  readonly world: World;
  /** File writes, syncs, renames and removals so far. */
  operations = 0;
  private readonly machine: SimMachine;
  private client: RemotingClient | undefined;
  private running: Broker | undefined;
  private failure: { readonly at: number; readonly how: 'kill' | 'crash' } | undefined;

  constructor(
    private readonly capabilities: readonly Capability[],
    private readonly properties: Readonly<Record<string, string>>,
    options: { readonly seed: number; readonly startWallMs?: number },
  ) {
    this.world = new World({ ...options, traceLevel: 'warn' });
    this.machine = this.world.machine('broker');
  }

  /** The broker of the latest process. */
  get broker(): Broker {
    return this.running as Broker;
  }

  get isRunning(): boolean {
    return this.machine.running;
  }

  /** The bytes of the commit log. */
  get log(): Buffer {
    const { log } = this.broker.store;
    const parts: Buffer[] = [];
    for (let at = 0; at < log.writtenOffset(); at += (parts.at(-1) as Buffer).length) {
      parts.push(log.read(at, log.writtenOffset() - at) as Buffer);
    }
    return Buffer.concat(parts);
  }

  /** The records of the commit log. */
  get records(): StoredMessage[] {
    const { log } = this;
    const records: StoredMessage[] = [];
    for (let at = 0; at < log.length; at += (records.at(-1) as StoredMessage).totalSize) {
      records.push(decodeMessage(log, at));
    }
    return records;
  }

  /** Sends a request from a client. @throws TestingError TIMEOUT; Error if the process ends first */
  invoke(request: OutgoingRequest): Promise<RemotingCommand> {
    this.client ??= new RemotingClient(this.world.machine('client').boot());
    return this.wait(this.client.invoke(`${this.machine.address}:${PORT}`, request, LIMIT_MS / 2));
  }

  /** Runs the world until `work` settles. @throws TestingError TIMEOUT; Error if the process ends first */
  async wait<T>(work: Promise<T>): Promise<T> {
    let isSettled = false;
    const settle = (): void => {
      isSettled = true;
    };
    work.then(settle, settle);
    await this.pass(LIMIT_MS, () => isSettled);
    if (!isSettled) throw new TestingError('TIMEOUT', `an operation did not end within ${LIMIT_MS} virtual ms`);
    return work;
  }

  /** Lets virtual time pass. @throws Error if the process ends */
  async pass(ms: number, until = (): boolean => false): Promise<void> {
    await this.world.run(ms, () => !this.isRunning || until());
    if (!this.isRunning) throw new Error(this.machine.haltedBy ?? 'the process has ended');
  }

  /**
   * Fills the store with a prefix of another broker's log, and its files in `config/`: topics and groups, but no
   * snapshot of a state machine. Call before the first start.
   */
  copyFrom(other: TestBroker, logEnd: number): void {
    const { files } = this.machine.boot();
    const source = other.broker.core.host.files;
    for (const directory of ['/store/commitlog', CONFIG]) files.makeDirs(directory);
    files.replace(LOG_FILE, Buffer.concat([other.log.subarray(0, logEnd)], LOG_FILE_BYTES));
    for (const path of source.list(CONFIG).map((name) => `${CONFIG}/${name}`)) {
      if (source.stat(path)?.kind === 'file') files.replace(path, source.readAll(path) as Buffer);
    }
  }

  /** Ends the process before its next but `count` file operations, by kill -9 or by a power loss. */
  failAfter(count: number, how: 'kill' | 'crash'): void {
    this.failure = { at: this.operations + count, how };
  }

  /** Kills the process, if there is one, and starts another. */
  async start(): Promise<void> {
    const properties = new Map(
      Object.entries({
        brokerName: 'broker-a',
        brokerIP1: this.machine.address,
        listenPort: String(PORT),
        storePathRootDir: '/store',
        mappedFileSizeCommitLog: String(LOG_FILE_BYTES),
        // A capability must also survive the loss of an unsynced tail.
        flushDiskType: 'ASYNC_FLUSH',
        mappedFileSizeConsumeQueue: '6000',
        mappedFileSizeTimerLog: '4096',
        messageIndexEnable: 'false',
        ...this.properties,
      }),
    );
    const schemas = [brokerConfig, remotingServerConfig, ...keysOf(this.capabilities)] as const;
    const host = this.machine.boot();
    this.client = undefined;
    const files = new CrashingFiles(host.files, () => this.count());
    // No broker starts without delay levels.
    const installed = [...new Set([...this.capabilities, delayLevels])];
    this.running = new Broker({ ...host, files }, readConfig(schemas, properties, 'test').values, installed);
    await this.wait(this.running.start());
    await this.pass(LIMIT_MS, () => this.broker.role.isMaster);
  }

  private count(): void {
    const { failure } = this;
    if (this.operations++ !== failure?.at) return;
    this.failure = undefined;
    this.machine[failure.how]();
  }
}
