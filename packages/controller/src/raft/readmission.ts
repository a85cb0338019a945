import type { ControllerPeers, Peer } from '@batonmq/config';
import { errorFields, parseAddress, type Cancel, type Fields, type FixedText, type Host } from '@batonmq/host';
import { replaceFile, sleep } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type RemotingClient, type RequestHeader } from '@batonmq/remoting';
import { isReadyLeader, type ConsensusStatus, type ControllerMember } from '../consensus';
import type { Outcome } from '../core/decision';

/** The membership operations of `RaftNode`. */
export interface RaftMembership {
  status(): ConsensusStatus & {
    readonly configuration: { readonly voters: readonly string[]; readonly learners: readonly string[] };
    readonly isFounding: boolean;
    readonly followers: readonly { readonly id: string; readonly matchIndex: number; readonly learner: boolean }[];
  };
  removeMember(id: string): Promise<void>;
  addLearner(member: { id: string; address: string }): Promise<void>;
  addVoter(member: { id: string; address: string }, timeoutMs?: number): Promise<void>;
}

export interface ReadmissionDeps {
  readonly group: ControllerPeers;
  readonly membership: RaftMembership;
  readonly client: RemotingClient;
  /** The current members, which may differ from the configured peers. */
  readonly members: () => readonly ControllerMember[];
  /** Where Raft of a peer listens. */
  readonly raftAddressOf: (peer: Peer) => string;
  /** Nothing is stored yet: a first start, or the disk was lost. */
  readonly isBlank: () => boolean;
  /** Marker file that exists while this controller is rejoining. */
  readonly markerPath: string;
}

type Verdict = 'in' | 'founder' | 'later';

const REQUEST_TIMEOUT_MS = 1000;
/** A change of members waits for a majority. */
const CHANGE_TIMEOUT_MS = 11_000;
const RETRY_MS = 500;
const BEGIN_RETRY_MS = 50;
/** Avoids a warning when peers start at about the same time. */
const TRIES_BEFORE_WARNING = 100;
/** How long an empty majority waits for the other listed controllers before it founds a group without them. */
const FOUNDING_WAIT_MS = 5000;
const CATCH_UP_MS = 60_000;
/** Limit on distinct warnings. */
const MAX_WARNINGS = 100;
/** Consecutive checks required, because catching up replays old configurations in which this node was a voter. */
const SETTLED_AFTER = 10;

/**
 * Rejoins a controller that lost its store. It may have forgotten votes and entries, so resuming as a voter would be
 * unsafe: the leader removes it, adds it as a learner and promotes it after it catches up. A new group is bootstrapped
 * only if a majority has empty logs and no reachable peer has entries.
 */
export class Readmission {
  private cancel: Cancel = () => {};
  private stopped = false;
  private joining = false;
  private readonly warned = new Set<string>();
  /** On the leader: ids that are rejoining. */
  private readonly returning = new Set<string>();

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'files' | 'log'>,
    private readonly deps: ReadmissionDeps,
  ) {}

  /** Whether Raft must start as a non-member and wait to be added. */
  get isJoining(): boolean {
    return this.joining;
  }

  /** Whether admission must be awaited before starting Raft. */
  get isDue(): boolean {
    const { isBlank, markerPath, group } = this.deps;
    this.joining = this.host.files.stat(markerPath) !== undefined;
    return this.joining || (isBlank() && group.peers.length > 1);
  }

  /** Resolves when Raft may start: a majority is bootstrapping, or the leader has readmitted this node. */
  async awaitAdmission(): Promise<void> {
    if (!this.joining && (await this.isBootstrapping())) return;
    if (!this.joining) await this.markJoining();
    if (!this.deps.isBlank()) return;
    for (let response: Verdict; !this.stopped; await sleep(this.host.timers, RETRY_MS)) {
      response = await this.requestAdmission(true);
      if (response === 'founder') return this.settle();
      this.warnOnce('the store of this controller is empty, but its group has a log; waiting for readmission');
      if (response === 'in') return;
    }
  }

  /** From now on this controller cannot bootstrap a group, also after a restart. @throws HostError */
  async markJoining(): Promise<void> {
    await replaceFile(this.host.files, this.deps.markerPath, 'this controller is rejoining its group\n');
    this.joining = true;
  }

  /** Resolves when another controller says that it leads the group, or this one has stopped. */
  async awaitLeader(): Promise<void> {
    while (!this.stopped && !(await this.queryAll()).some((response) => response?.isLeader === true)) {
      this.warnOnce('the store of this controller is damaged; waiting until the other controllers have a leader');
      await sleep(this.host.timers, RETRY_MS);
    }
  }

  /**
   * Requires a majority, because unreachable peers may have logs. Even a majority waits a little for the rest: when one
   * controller becomes three and all start together, the two new ones must not overtake the one that has the log.
   */
  private async isBootstrapping(): Promise<boolean> {
    const majority = Math.floor(this.deps.group.peers.length / 2) + 1;
    const { clock } = this.host;
    let foundAtMs: number | undefined;
    for (let tries = 0; !this.stopped; tries++) {
      const responses = (await this.queryAll()).filter((response) => response !== undefined);
      // During a move from etcd: that group cannot admit this controller, and a second group must not start beside it.
      const external = responses.find(({ consensus }) => consensus !== undefined);
      // The log of a damaged or rejoining controller was not empty.
      const empty = responses.filter(({ consensusProblem }) => consensusProblem === undefined);
      if (external !== undefined) {
        this.warnOnce('waiting until another controller stops using its external store', {
          peer: external.selfId,
          consensus: external.consensus,
        });
      } else if (responses.some(({ lastIndex = 0 }) => lastIndex > 0)) {
        return false;
      } else if (empty.length + 1 >= majority) {
        foundAtMs ??= clock.monotonicMs() + FOUNDING_WAIT_MS;
        if (responses.length === this.others().length || clock.monotonicMs() >= foundAtMs) return true;
      } else if (tries === TRIES_BEFORE_WARNING) {
        this.warnOnce('this controller has no store yet and is waiting for peers to bootstrap the group');
      }
      await sleep(this.host.timers, BEGIN_RETRY_MS);
    }
    return true;
  }

  /** After Raft has started, requests promotion whenever this node is not a voter. */
  watchVote(): void {
    if (this.stopped) return;
    let checks = 0;
    this.cancel();
    this.cancel = this.host.timers.every(RETRY_MS, () => {
      const { voters } = this.deps.membership.status().configuration;
      if (!voters.includes(this.deps.group.selfId)) {
        checks = 0;
        void this.requestAdmission(false);
      } else if (this.joining && ++checks > SETTLED_AFTER) {
        this.settle();
        this.host.log.info({ id: this.deps.group.selfId }, 'this controller is a voter again');
      }
    });
  }

  private settle(): void {
    this.joining = false;
    this.host.files.remove(this.deps.markerPath);
  }

  stop(): void {
    this.stopped = true;
    this.cancel();
  }

  /** On the leader: adds a learner and promotes it in the background, or changes a voter's address. */
  async add(member: { id: string; address: string }): Promise<void> {
    const { membership } = this.deps;
    if (membership.status().configuration.voters.includes(member.id)) return membership.addVoter(member);
    await membership.addLearner(member);
    if (!this.returning.has(member.id)) void this.promote(member);
  }

  /**
   * Handles CONTROLLER_READMIT (header: group, id, blank). Adds a blank controller as a learner, then promotes it. It
   * must be a member already, or be listed among this leader's peers.
   */
  async readmit({ id, blank, group: theirGroup }: RequestHeader<typeof Requests.ControllerReadmit>): Promise<Outcome> {
    const { group, membership, raftAddressOf } = this.deps;
    if (!isReadyLeader(membership.status())) {
      return { code: ResponseCode.CONTROLLER_NOT_LEADER, remark: 'The controller is not in leader state' };
    }
    if (theirGroup !== undefined && theirGroup !== group.group) {
      return this.rejected(`${id} belongs to group ${theirGroup}, not ${group.group}`);
    }

    const peer = this.peers().find((one) => one.id === id);
    if (peer === undefined || id === group.selfId) {
      return this.rejected(`${id} is not a group member and not among the controllerDLegerPeers of ${group.selfId}`);
    }

    const { voters, learners } = membership.status().configuration;
    const isMember = voters.includes(id) || learners.includes(id);
    if (!blank && !isMember) return this.rejected(`${id} was removed from the group`);
    if (this.returning.has(id)) return { code: ResponseCode.SUCCESS };
    if (blank && this.neverTookPart(id)) return Requests.ControllerReadmit.reply({ asFounder: true });

    const member = { id, address: raftAddressOf(peer) };
    this.returning.add(id);
    try {
      if (blank && !this.isNew(id)) {
        // The request may be forged, so verify the empty store at the peer's address.
        const { lastIndex } = (await this.metadataOf(peer.address)) ?? { lastIndex: undefined };
        if (lastIndex !== 0) {
          this.returning.delete(id);
          return this.rejected(`${id}, queried at ${peer.address}, does not report an empty store`);
        }

        if (isMember) {
          this.host.log.warn({ id }, 'a controller lost its store: removing it and adding it again as a learner');
          await membership.removeMember(id);
        }
        await membership.addLearner(member);
      }
    } catch (error) {
      this.returning.delete(id);
      throw error;
    }

    void this.promote(member);
    return { code: ResponseCode.SUCCESS };
  }

  private rejected(because: string): Outcome {
    this.warnOnce('rejected a controller', { reason: because });
    return { code: ResponseCode.CONTROLLER_INVALID_REQUEST, remark: because };
  }

  /** True for an initial member that started late: it has acknowledged nothing to the group's first leader. */
  private neverTookPart(id: string): boolean {
    const { isFounding, followers } = this.deps.membership.status();
    return isFounding && followers.some((one) => one.id === id && !one.learner && one.matchIndex === 0);
  }

  /** True for a newly added learner that has no entries yet. */
  private isNew(id: string): boolean {
    const { followers } = this.deps.membership.status();
    return followers.some((one) => one.id === id && one.learner && one.matchIndex === 0);
  }

  /** The configured peers and the members added since. */
  private peers(): Peer[] {
    const { group, members } = this.deps;
    const added = members().flatMap(({ id, address }): Peer[] => {
      const deps = parseAddress(address);
      return deps === undefined || group.peers.some((peer) => peer.id === id) ? [] : [{ id, address, ...deps }];
    });
    return [...group.peers, ...added];
  }

  private async promote(member: { id: string; address: string }): Promise<void> {
    try {
      await this.deps.membership.addVoter(member, CATCH_UP_MS);
    } catch (error) {
      this.host.log.warn({ id: member.id, ...errorFields(error) }, 'failed to promote a controller to voter');
    } finally {
      this.returning.delete(member.id);
    }
  }

  /** The metadata of every other controller that is listed or a member; undefined for one that does not respond. */
  queryAll() {
    return Promise.all(this.others().map((address) => this.metadataOf(address)));
  }

  private others(): string[] {
    const { selfId } = this.deps.group;
    return this.peers().flatMap(({ id, address }) => (id === selfId ? [] : [address]));
  }

  private async metadataOf(address: string) {
    try {
      const request = Requests.ControllerGetMetadataInfo.request({});
      const received = await this.deps.client.invoke(address, request, REQUEST_TIMEOUT_MS);
      const response = Requests.ControllerGetMetadataInfo.response.header.of(received);
      const { group: own } = this.deps.group;
      if (response.group === undefined || response.group === own) return response;
      this.warnOnce('ignoring a controller of another group: check controllerDLegerGroup', {
        address,
        group: response.group,
        own,
      });
      return undefined;
    } catch {
      return undefined;
    }
  }

  /** `in`: the leader admitted this controller. `founder`: it may start as an initial voter. */
  private async requestAdmission(blank: boolean): Promise<Verdict> {
    const responses = await this.queryAll();
    const leader = responses.find((response) => response?.controllerLeaderAddress)?.controllerLeaderAddress;
    if (leader === undefined) return 'later';
    try {
      const { group, selfId } = this.deps.group;
      const request = Requests.ControllerReadmit.request({ group, id: selfId, blank });
      const response = await this.deps.client.invoke(leader, request, CHANGE_TIMEOUT_MS);
      if (response.code === ResponseCode.CONTROLLER_INVALID_REQUEST) {
        this.warnOnce('the leader rejected the readmission of this controller', { leader, reason: response.remark });
      }
      if (response.code !== ResponseCode.SUCCESS) return 'later';
      return Requests.ControllerReadmit.response.header.of(response).asFounder ? 'founder' : 'in';
    } catch {
      return 'later';
    }
  }

  private warnOnce<Text extends string>(text: FixedText<Text>, fields: Fields = {}): void {
    const key = JSON.stringify([text, fields]);
    if (this.warned.has(key) || this.warned.size >= MAX_WARNINGS) return;
    this.warned.add(key);
    this.host.log.warn({ id: this.deps.group.selfId, ...fields }, text);
  }
}
