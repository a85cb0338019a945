import type { MetadataChange } from '@batonmq/broker';
import type { BrokerCore } from '@batonmq/broker/internals';
import type { Scope } from '@batonmq/host';
import type { Steps } from '@batonmq/host/internals';
import { TABLES, type Catalog, type RemoteQueues } from '../catalog';
import { TieredError } from '../errors';
import { newHistory } from '../format/paths';

/**
 * The catalog epochs that each master epoch has for itself. A master can raise the epoch many times, and after an
 * unclean election its successor does not know how often. Its snapshots must still sort last.
 */
const EPOCHS_PER_MASTER = 10_000;
/** Every replica applies a commit without a pause, and later messages wait for that. */
const QUEUES_PER_COMMIT = 1000;

/** The uploads of one master epoch. Its methods throw SCOPE_ENDED once this broker is no longer master in it. */
export class UploadSession {
  /** The log has no catalog change that is still to be confirmed. */
  private isSettled = false;

  constructor(
    private readonly core: Pick<BrokerCore, 'host' | 'metadataLog'>,
    private readonly catalog: Catalog,
    private readonly masterEpoch: number,
    private readonly scope: Scope,
  ) {}

  check(): void {
    this.scope.throwIfEnded();
  }

  /** Lets the event loop serve requests. */
  async pause(): Promise<void> {
    await new Promise<void>((resolve) => this.core.host.timers.endOfTick(resolve));
    this.check();
  }

  /** Runs one step per event-loop tick. */
  async run<T>(steps: Steps<T>): Promise<T> {
    for (this.check(); ; await this.pause()) {
      const step = steps.next();
      if (step.done === true) return step.value;
    }
  }

  /**
   * Makes the catalog final and raises its epoch. Changes of the previous master, or one that timed out, could
   * otherwise take effect later: a segment would be uploaded twice, and the copy that counts deleted as an orphan.
   * @throws RequestRejected if the replicas do not confirm
   */
  async settle(): Promise<void> {
    if (this.isSettled) return;
    const { catalog, core } = this;
    if (!(await core.metadataLog.confirmLeadership())) {
      throw new TieredError('TIERED_UNAVAILABLE', 'the replicas have not confirmed this master yet');
    }
    const { history, epoch } = catalog.state;
    const state = {
      ...catalog.state,
      history: history || newHistory(core.host),
      epoch: Math.max(epoch + 1, this.masterEpoch * EPOCHS_PER_MASTER),
    };
    const truncated = [...catalog.segmentTable.confirmed].filter(([, { start, end }]) => end <= start);
    await this.commit([
      catalog.stateTable.change('', state),
      ...truncated.map(([key]) => catalog.segmentTable.change(key, undefined)),
    ]);
  }

  /**
   * Commits changes in order, each part after the previous one is confirmed. Every prefix must leave a valid catalog.
   * @param changes each is taken in the tick of its commit, so a generator sees all earlier deletions
   * @throws RequestRejected; any prefix may still take effect
   */
  async commitInParts(changes: Iterable<MetadataChange>): Promise<void> {
    let part: MetadataChange[] = [];
    let queues: number = 0;
    for (const change of changes) {
      const [table, , row] = change;
      part.push(change);
      queues += table === TABLES.queues && row !== null ? Object.keys(row as RemoteQueues).length : 1;
      if (queues < QUEUES_PER_COMMIT) continue;
      await this.commit(part);
      part = [];
      queues = 0;
    }
    if (part.length > 0) await this.commit(part);
  }

  /** Changes the catalog on all replicas. @throws RequestRejected; the change may still take effect */
  private async commit(changes: readonly MetadataChange[]): Promise<void> {
    this.check();
    this.isSettled = false;
    await this.core.metadataLog.commit(changes);
    this.check();
    this.isSettled = true;
  }
}
