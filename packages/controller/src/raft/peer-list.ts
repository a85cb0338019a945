import type { ControllerPeers } from '@batonmq/config';
import { errorFields, type Cancel, type Host } from '@batonmq/host';
import { replaceFile } from '@batonmq/host/internals';
import type { RaftStatus } from '@batonmq/raft';
import { ControllerError } from '../controller-error';

/** What another controller says of itself; undefined if it does not respond. */
type Report = { readonly selfId?: string; readonly historyId?: string; readonly isLeader: boolean } | undefined;

export interface PeerListDeps {
  readonly group: ControllerPeers;
  readonly status: () => RaftStatus;
  /** Asks every other controller that is listed or a member. */
  readonly queryAll: () => Promise<readonly Report[]>;
  readonly storePath: string;
}

const WATCH_MS = 1000;

/**
 * Compares the configured peers with the store. The store says who votes, and the list says where they are and who may
 * join. So most edits need no check: a new address is used, and a new controller is added when it asks. Two cannot
 * work:
 *
 * - The listed controllers have founded another group, because they started empty while this one was down. Both groups
 *   would elect masters for the same brokers, and only an operator knows which state to keep.
 * - So many voters were dropped from the list that the rest are no majority. They would wait for a leader forever.
 */
export class PeerList {
  private cancel: Cancel = () => {};

  constructor(
    private readonly host: Pick<Host, 'timers' | 'files' | 'log'>,
    private readonly deps: PeerListDeps,
  ) {}

  /**
   * Call once the store is open. Waits for other controllers only if the list differs from the members.
   * @throws ControllerError OTHER_HISTORY, PEERS_CHANGED
   */
  async checkAtStart(): Promise<void> {
    const { voters } = this.deps.status().configuration;
    const listed = this.deps.group.peers.map(({ id }) => id);
    // A list that merely predates an addControllerPeer also lacks voters, and must not stop a start.
    const before = this.listedBefore();
    const dropped = voters.filter((id) => before.includes(id) && !listed.includes(id));
    if (dropped.length > 0 || this.listsNonMembers()) {
      const reports = await this.deps.queryAll();
      const error = this.otherHistory(reports) ?? this.lostMajority(dropped, reports);
      if (error !== undefined) throw error;
    }
    if (dropped.length > 0) {
      this.host.log.warn(
        { ids: dropped },
        'voters are no longer listed; they count until mqadmin removeControllerPeer',
      );
    }
    if (before.join() !== listed.join()) await this.remember(listed);
  }

  /**
   * Calls `found` if the other group appears after the start. A member of a complete group with a leader asks nobody.
   */
  watch(found: (error: ControllerError) => void): void {
    let isAsking = false;
    let isCancelled = false;
    const cancel = this.host.timers.every(WATCH_MS, () => {
      if (isAsking || (this.deps.status().leaderId !== undefined && !this.listsNonMembers())) return;
      isAsking = true;
      void this.deps.queryAll().then((reports) => {
        isAsking = false;
        const error = this.otherHistory(reports);
        if (error !== undefined && !isCancelled) found(error);
      });
    });
    this.cancel = () => {
      isCancelled = true;
      cancel();
    };
  }

  stop(): void {
    this.cancel();
  }

  private listsNonMembers(): boolean {
    const { historyId, configuration } = this.deps.status();
    const members = [...configuration.voters, ...configuration.learners];
    return historyId !== undefined && this.deps.group.peers.some(({ id }) => !members.includes(id));
  }

  /** The side that cannot be a majority gives way, so one stray store never stops a healthy group. */
  private otherHistory(reports: readonly Report[]): ControllerError | undefined {
    const { historyId: own } = this.deps.status();
    const others = reports.filter((report) => report?.historyId !== undefined && report.historyId !== own);
    if (own === undefined || others.length * 2 < reports.length + 1) return undefined;
    const ids = others.map((report) => report?.selfId).join(', ');
    const found = `the store of this controller has history ${own}, but that of ${ids} has ${others[0]?.historyId}: they are two groups`;
    const hint = `to join the other group, move ${this.deps.storePath} away and start again; to keep this state instead, see "Two controller groups" in docs/operations/manual.md`;
    return new ControllerError('OTHER_HISTORY', found, { hint });
  }

  private lostMajority(dropped: readonly string[], reports: readonly Report[]): ControllerError | undefined {
    const { configuration, historyId } = this.deps.status();
    const { voters } = configuration;
    const listed = voters.filter((id) => this.deps.group.peers.some((peer) => peer.id === id));
    // With a leader, the stored voters may only be outdated.
    const hasLeader = reports.some((report) => report?.isLeader === true && report.historyId === historyId);
    if (dropped.length === 0 || listed.length * 2 > voters.length || hasLeader) return undefined;
    const found = `the list of controllers no longer names ${dropped.join(', ')}, but the stored voters are ${voters.join(', ')}: the rest are no majority`;
    const hint =
      'start them all with the former list, add new ones with mqadmin addControllerPeer, remove old ones with mqadmin removeControllerPeer, and then edit the list; if they are lost, keep the brokers running and start all controllers with empty stores: see "Lost controller quorum" in docs/operations/manual.md';
    return new ControllerError('PEERS_CHANGED', found, { hint });
  }

  /** The ids in the list at the last start. The file only serves to explain an edit, so its loss stops nothing. */
  private listedBefore(): string[] {
    try {
      return this.host.files.readAll(`${this.deps.storePath}.peers`)?.toString().split('\n') ?? [];
    } catch {
      return [];
    }
  }

  private async remember(ids: readonly string[]): Promise<void> {
    try {
      await replaceFile(this.host.files, `${this.deps.storePath}.peers`, ids.join('\n'));
    } catch (error) {
      this.host.log.warn({ ...errorFields(error) }, 'failed to record the list of controllers');
    }
  }
}
