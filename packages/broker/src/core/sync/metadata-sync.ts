import type { Scope } from '@batonmq/host';
import { brokerAddresses } from '@batonmq/config';
import { RequestCode, type RemotingClient } from '@batonmq/remoting';
import type { BrokerSettings } from '../settings';
import type { OffsetChanges } from '../offsets/offset-changes';
import { bodyOf } from './replicated-table';
import { copyOffsets, type AppliedChanges } from './offset-sync';
import { SyncSession } from './sync-session';
import type { CustomPoll } from './table-poller';
import { TableSync, type TableSyncDeps } from './table-sync';

/** Consumer offsets change constantly, so they are polled. So is the progress of a Java master. */
const PROGRESS_EVERY_MS = 1000;
/** The interval while the first copy, which admission to the SyncStateSet needs, waits for the log. */
const FIRST_COPY_RETRY_MS = 100;

/** @param logEnd the master's commit log end after the poll */
type TakeProgress = (body: Buffer | undefined, logEnd: number) => void;

interface MetadataSyncDeps extends TableSyncDeps {
  readonly config: BrokerSettings;
  readonly remoting: RemotingClient;
  readonly offsetChanges: OffsetChanges;
  /** Takes note of whether the master has lost its consumer offsets; see `LostOffsets.inheritOffsetLoss`. */
  inheritOffsetLoss(loss: string | undefined): Promise<void>;
}

/**
 * Fetches what a slave does not get through the commit log: the initial tables, and progress.
 * @source SlaveSynchronize
 */
export class MetadataSync {
  /** Whether this process has had all progress, as master or from a master. */
  hasProgress = false;
  private readonly javaPolls: { readonly code: number | undefined; readonly take: TakeProgress }[] = [];
  private readonly javaTablePolls: CustomPoll[] = [];
  private readonly offsetListeners: (() => void)[] = [];
  private following: { readonly session: SyncSession; readonly tables: TableSync } | undefined;

  constructor(private readonly deps: MetadataSyncDeps) {}

  /**
   * Registers progress that is fetched from a Java master every second.
   * @param code the request; undefined if the progress is among the consumer offsets
   */
  pollJavaMaster(code: number | undefined, take: TakeProgress): void {
    this.javaPolls.push({ code, take });
  }

  /** Registers a table that is fetched from a Java master with the other tables, and saved with them. */
  pollJavaTable(poll: CustomPoll): void {
    this.javaTablePolls.push(poll);
  }

  /** Calls `listener` after each complete copy of the consumer offsets. */
  onOffsetsCopied(listener: () => void): void {
    this.offsetListeners.push(listener);
  }

  /** Whether this broker is the slave of a Java master. */
  get followsJava(): boolean {
    return this.following?.tables.isJavaMaster === true;
  }

  /** Whether the master has written a format that this release cannot read. */
  get followsUnknownFormat(): boolean {
    return this.following?.tables.hasUnknownFormat === true;
  }

  /** The master that is being followed. */
  get master(): string | undefined {
    return this.following?.session.master;
  }

  /**
   * Starts syncing from `master`, cancelling any previous sync.
   * @param accepted the sync ends with this scope; see `RoleListener.beforeTransfer`
   * @returns resolves when the tables are ready for that master's log; never, if the sync is cancelled first
   */
  follow(master: string, accepted?: Scope): Promise<void> {
    const { deps, following } = this;
    const tables = following?.session.master === master ? following.tables : new TableSync(deps, this.javaTablePolls);
    this.stop();
    const session = new SyncSession(deps.host, deps.remoting, master);
    this.following = { session, tables };
    // What is known about the master is kept for the next connection to it.
    accepted?.onEnd(() => this.close(session));
    return new Promise((resolve) => {
      session.repeat('metadata', async () => {
        const delayMs = await tables.check(session);
        if (this.hasProgress) resolve();
        // Starts only after the peer has responded as master: its sync tokens change when it assumes that role.
        session.repeat('progress', () =>
          this.copyProgress(session, tables, resolve).finally(() => session.isClosed || resolve()),
        );
        return delayMs;
      });
    });
  }

  /** Stops syncing. The next sync copies all offsets, and this replica is incomplete until it has saved them. */
  forgetProgress(): void {
    this.stop();
    this.deps.offsets.share.restart();
    this.hasProgress = false;
  }

  stop(): void {
    if (this.following === undefined) return;
    this.close(this.following.session);
    this.following = undefined;
  }

  private close(session: SyncSession): void {
    if (session.isClosed) return;
    session.close();
    this.deps.resumeApplying();
  }

  /**
   * @param needsLog called before waiting for the log, whose transfer may itself be waiting for the first copy
   * @returns the milliseconds until the next copy
   */
  private async copyProgress(session: SyncSession, tables: TableSync, needsLog: () => void): Promise<number> {
    if (tables.hasUnknownFormat) return PROGRESS_EVERY_MS;
    const isComplete = await this.copyOffsets(session, needsLog);
    if (tables.isJavaMaster) await this.copyJavaProgress(session);
    if (isComplete && !this.hasProgress) {
      // Once in the SyncStateSet, this replica can be elected after a restart, with only what it has saved.
      await this.deps.offsets.saveAll();
      await this.deps.metadata.flush();
      session.checkOpen();
      this.hasProgress = true;
    }
    return this.hasProgress ? PROGRESS_EVERY_MS : FIRST_COPY_RETRY_MS;
  }

  private async copyJavaProgress(session: SyncSession): Promise<void> {
    const bodies = await Promise.all(
      this.javaPolls.map(async ({ code }) =>
        code === undefined ? undefined : (await session.fetchOptional(code))?.body,
      ),
    );
    const logEnd = Number(await logEndOf(session));
    for (const [index, { take }] of this.javaPolls.entries()) take(bodies[index], logEnd);
  }

  private async copyOffsets(session: SyncSession, needsLog: () => void): Promise<boolean> {
    const { offsets, offsetChanges, store, metadata, config } = this.deps;
    const whenLogReaches = async (logEnd: number): Promise<void> => {
      if (store.log.maxOffset() >= logEnd) return;
      needsLog();
      await session.until((done) => store.log.onAppended((end) => end >= logEnd && done()));
    };
    const changes: AppliedChanges = {
      generation: () => offsetChanges.generation,
      isPast: async (position) => {
        if (metadata.position < position) {
          needsLog();
          await store.whenDispatched(position);
        }
        return metadata.position > position;
      },
      isChangedSince: (...offset) => offsetChanges.isChangedSince(...offset),
      inheritOffsetLoss: (loss) => this.deps.inheritOffsetLoss(loss),
    };
    const isComplete = await copyOffsets(session, offsets, changes, whenLogReaches, brokerAddresses(config).address);
    if (isComplete) for (const listener of this.offsetListeners) listener();
    return isComplete;
  }
}

/** A Java master does not report the log offset that its progress depends on. Its current end is an upper bound. */
async function logEndOf(session: SyncSession): Promise<unknown> {
  const runtime = bodyOf(await session.fetch(RequestCode.GET_BROKER_RUNTIME_INFO))['table'];
  const end = (runtime as Record<string, unknown> | undefined)?.['commitLogMaxOffset'];
  if (end === undefined) throw new Error('runtime info of the master has no commitLogMaxOffset');
  return end;
}
