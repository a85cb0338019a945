import { copyString } from '@batonmq/host/internals';
import type { Peer } from '@batonmq/remoting';
import type { MetadataChange, MetadataTable } from '../metadata/metadata-table';
import type { WithClients } from '../steps/clients';
import { givenUpMarks } from './deleted-readers';
import { MemberPosition } from './member-position';
import type { Reader } from './needs';

const MINUTE_MS = 60_000;
/** Every redeployed pod leaves an absent member. */
const FORGET_MS = 72 * 60 * MINUTE_MS;
/** A saved position may be this old. The next master then only keeps more than the member needs. */
const SAVE_MOVED_MS = 10 * MINUTE_MS;
const SAVE_IDLE_MS = 60 * MINUTE_MS;
/** Heartbeats omit queues that were assigned by hand, so a recent pull shows a subscription too. */
const RECENT_PULL_MS = 2 * MINUTE_MS;
/** Pairs of member and queue, connected and saved each. */
const MAX_POSITIONS = 500_000;
const MAX_CHANGES_AT_ONCE = 250;
const MAX_ID_LENGTH = 255;

/** One member's positions in one topic. */
export interface Member {
  readonly group: string;
  readonly positionIn: (queueId: number) => Pick<Reader, 'offset' | 'unfinishedFrom' | 'isAbsent'> | undefined;
}

interface Row {
  /** When it went away, in epoch ms; undefined while it is present. */
  readonly leftMs?: number | undefined;
  /** By queue id. Empty if an operator has given up its messages. */
  readonly queues: Readonly<Record<string, readonly [unfinishedFrom: number, offset: number]>>;
}

/** A member that has pulled from this master. Its times are monotonic. */
interface Connected {
  readonly topic: string;
  readonly group: string;
  readonly queues: Map<number, MemberPosition>;
  readonly connectedMs: number;
  peer: Peer;
  pulledMs: number;
  saveAtMs: number;
}

interface MemberPull {
  readonly topic: string;
  readonly consumerGroup: string;
  readonly queueId: number;
  readonly queueOffset: number;
  readonly commitOffset: number;
}

type Deps = Pick<
  WithClients,
  'host' | 'store' | 'role' | 'acks' | 'metadata' | 'metadataLog' | 'topics' | 'groups' | 'offsets' | 'clients'
>;

const isGivenUp = ({ queues }: Row): boolean => Object.keys(queues).length === 0;

const keyOf = (topic: string, group: string, clientId: string): string =>
  `${topic}@${group}@${clientId.slice(0, MAX_ID_LENGTH)}`;

/** @param key see `keyOf` */
function namesOf(key: string): { topic: string; group: string } {
  const [topic = '', group = ''] = key.split('@', 2);
  return { topic, group };
}

/**
 * The members of broadcasting groups keep their offsets themselves, so only their pulls show what they need. The master
 * follows those in memory, and saves them through the log now and then.
 */
export class BroadcastMembers {
  private readonly table: MetadataTable<Row>;
  private readonly savedPositions: () => number;
  private readonly connected = new Map<string, Connected>();
  private connectedPositions = 0;
  private reviewAtMs = 0;
  /** Monotonic. A new master has no heartbeats until then, so it believes the saved rows. */
  private unheardUntilMs = Infinity;

  constructor(private readonly deps: Deps) {
    const { metadata, topics, groups } = deps;
    this.table = metadata.journaledTable<Row>('subscriptionGroup.json', {
      name: 'batonBroadcastMembers',
      isOutsideDigest: true,
      parse: (value) => value as Row,
    });
    this.savedPositions = this.table.weigh(({ queues }) => Object.keys(queues).length);
    topics.onDeleted((deleted, logOffset) => this.drop(({ topic }) => topic === deleted, logOffset));
    groups.onDeleted((deleted, logOffset) => this.drop(({ group }) => group === deleted, logOffset));
  }

  /** Call for each valid pull that commits no offset. */
  notePull(peer: Peer, { topic, consumerGroup: group, queueId, queueOffset, commitOffset }: MemberPull): void {
    const { clients, role, store, host } = this.deps;
    const state = clients.consumerGroup(group);
    const clientId = state?.messageModel === 'BROADCASTING' ? state.connections.get(peer.id)?.clientId : undefined;
    if (clientId === undefined || !role.isMaster) return;

    const key = keyOf(topic, group, clientId);
    const nowMs = host.clock.monotonicMs();
    const offset = Math.max(0, Math.min(queueOffset, store.maxOffsetInQueue(topic, queueId)));
    const position = this.connected.get(key)?.queues.get(queueId);
    if (position === undefined && this.connectedPositions >= MAX_POSITIONS) return;

    const member = this.connected.get(key) ?? this.connect(copyString(key), peer, nowMs);
    member.peer = peer;
    member.pulledMs = nowMs;
    if (position?.offset !== offset) {
      const isSavedTooHigh = position === undefined || offset < position.offset;
      member.saveAtMs = Math.min(member.saveAtMs, nowMs + (isSavedTooHigh ? 0 : SAVE_MOVED_MS));
    }
    (position ?? this.addPosition(member, key, queueId, offset)).pulled(offset, commitOffset, nowMs);
  }

  /** All members, for one search. */
  byTopic(): Map<string, Member[]> {
    const members = new Map<string, Member[]>();
    const isHeard = this.heard();
    for (const key of this.keys()) {
      const { topic, group } = namesOf(key);
      const connected = this.connected.get(key);
      const saved = this.table.get(key);
      const isAbsent = !isHeard(key) && (connected === undefined || !this.isPresent(connected));
      const positionIn: Member['positionIn'] = (queueId) => {
        const current = connected?.queues.get(queueId);
        if (current !== undefined) return { offset: current.offset, unfinishedFrom: current.unfinishedFrom, isAbsent };
        const [unfinishedFrom, offset] = saved?.queues[queueId] ?? [];
        if (offset !== undefined) return { offset, unfinishedFrom, isAbsent };
        if (saved !== undefined && isGivenUp(saved)) return { offset: Infinity };
        // The queue may have been added while it was away.
        return isAbsent ? { offset: 0, isAbsent } : undefined;
      };
      members.getOrInsert(topic, []).push({ group, positionIn });
    }
    return members;
  }

  /** The topics in which any of these groups has members. */
  topicsOf(groups: readonly string[]): string[] {
    const wanted = new Set(groups);
    return [...this.keys()].map(namesOf).flatMap(({ topic, group }) => (wanted.has(group) ? topic : []));
  }

  /**
   * Ends the claims of a group's members in a topic, until each of them pulls again. They remain its readers, because
   * the topic would otherwise wait for a first group.
   * @returns the changes to commit
   */
  giveUp(topic: string, group: string): MetadataChange[] {
    const keys = [...this.keys()].filter((key) => key.startsWith(keyOf(topic, group, '')));
    for (const key of keys) this.disconnect(key);
    return keys.map((key) => this.table.change(key, { ...this.table.get(key), queues: {} }));
  }

  /** Call about once a second on the master. */
  save(): void {
    const { host, store, topics, groups, acks, metadataLog } = this.deps;
    const nowMs = host.clock.monotonicMs();
    this.unheardUntilMs = Math.min(this.unheardUntilMs, nowMs + RECENT_PULL_MS);
    if ((this.connected.size === 0 && this.table.isEmpty) || acks.rejection() !== undefined) return;
    const wallMs = Math.floor(store.expiryClock.nowMs());
    const due: [string, Connected][] = [];
    for (const [key, member] of this.connected) {
      const exists = topics.get(member.topic) !== undefined && groups.get(member.group) !== undefined;
      if (!exists) this.disconnect(key);
      else if (nowMs >= member.saveAtMs || !this.isPresent(member)) due.push([key, member]);
      if (due.length >= MAX_CHANGES_AT_ONCE) break;
    }

    const changes = due.map(([key, member]) => {
      const { queues, connectedMs } = member;
      const pairs = [...queues].map(([id, { unfinishedFrom, offset }]) => [id, [unfinishedFrom, offset]] as const);
      // A member that has just returned may not have pulled each of its queues yet.
      const earlier = nowMs - connectedMs < RECENT_PULL_MS ? this.table.get(key)?.queues : undefined;
      const leftMs = this.isPresent(member) ? undefined : wallMs;
      return this.table.change(key, { leftMs, queues: { ...earlier, ...Object.fromEntries(pairs) } });
    });
    if (!metadataLog.append(changes)) return;
    for (const [key, member] of due) {
      member.saveAtMs = nowMs + SAVE_IDLE_MS;
      if (!this.isPresent(member)) this.disconnect(key);
    }
    if (nowMs >= this.reviewAtMs || this.savedPositions() > MAX_POSITIONS) this.review(nowMs, wallMs);
  }

  /** Call when this broker is no longer master. */
  disconnectAll(): void {
    this.connected.clear();
    this.connectedPositions = 0;
    this.unheardUntilMs = Infinity;
  }

  private connect(key: string, peer: Peer, nowMs: number): Connected {
    const member = { ...namesOf(key), queues: new Map(), connectedMs: nowMs, peer, pulledMs: nowMs, saveAtMs: nowMs };
    this.connected.set(key, member);
    return member;
  }

  /** A member that has only changed its connection or its master still has the messages that it has fetched ahead. */
  private addPosition(member: Connected, key: string, queueId: number, offset: number): MemberPosition {
    const [unfinishedFrom = offset] = this.table.get(key)?.queues[queueId] ?? [];
    const position = new MemberPosition(offset, unfinishedFrom, member.pulledMs);
    member.queues.set(queueId, position);
    this.connectedPositions += 1;
    return position;
  }

  private disconnect(key: string): void {
    this.connectedPositions -= this.connected.get(key)?.queues.size ?? 0;
    this.connected.delete(key);
  }

  private isPresent({ topic, group, peer, pulledMs }: Connected): boolean {
    const { clients, host } = this.deps;
    const connection = clients.consumerGroup(group)?.connections.get(peer.id);
    if (connection === undefined) return false;
    return host.clock.monotonicMs() - pulledMs < RECENT_PULL_MS || connection.topics.includes(topic);
  }

  private keys(): Set<string> {
    return new Set([...this.table.keys(), ...this.connected.keys()]);
  }

  /** A slow member does not pull, so after a failover only its heartbeats show that it is there. */
  private heard(): (key: string) => boolean {
    const isUnheard = this.deps.host.clock.monotonicMs() < this.unheardUntilMs;
    const byGroup = new Map<string, Set<string>>();
    const keysOf = (group: string): Set<string> => {
      const state = this.deps.clients.consumerGroup(group);
      const connections = state?.messageModel === 'BROADCASTING' ? [...state.connections.values()] : [];
      return new Set(connections.flatMap(({ clientId, topics }) => topics.map((one) => keyOf(one, group, clientId))));
    };
    const wasPresent = (row: Row | undefined): boolean => row !== undefined && row.leftMs === undefined;
    return (key) =>
      (isUnheard && !this.connected.has(key) && wasPresent(this.table.get(key))) ||
      byGroup.getOrInsertComputed(namesOf(key).group, keysOf).has(key);
  }

  /**
   * Saves who has come or gone without a pull. Forgets the members that have been away for too long, or for longest if
   * there are too many.
   */
  private review(nowMs: number, wallMs: number): void {
    const isHeard = this.heard();
    const rows = [...this.table.confirmed].filter(
      ([key, row]) => !this.connected.has(key) && this.table.get(key) === row,
    );
    const moved = rows.filter(([key, { leftMs }]) => isHeard(key) !== (leftMs === undefined));
    const absent = rows.filter(([key, { leftMs }]) => leftMs !== undefined && !isHeard(key));
    const leftMsOf = ([, { leftMs = wallMs }]: [string, Row]): number => leftMs;
    const due =
      this.savedPositions() > MAX_POSITIONS
        ? absent.sort((a, b) => leftMsOf(a) - leftMsOf(b))
        : absent.filter((entry) => wallMs - leftMsOf(entry) >= FORGET_MS);
    this.reviewAtMs = Math.max(due.length, moved.length) > MAX_CHANGES_AT_ONCE ? 0 : nowMs + MINUTE_MS;

    const forgotten = due.slice(0, MAX_CHANGES_AT_ONCE);
    const changes = [
      ...moved
        .slice(0, MAX_CHANGES_AT_ONCE)
        .map(([key, row]) => this.table.change(key, { ...row, leftMs: isHeard(key) ? undefined : wallMs })),
      ...forgotten.map(([key]) => this.table.change(key, undefined)),
    ];
    if (this.deps.metadataLog.append(changes)) for (const [key, row] of forgotten) this.markAsRead(key, row);
  }

  /** What a forgotten member has read must not wait for a first group again. */
  private markAsRead(key: string, row: Row): void {
    const { offsets } = this.deps;
    for (const { topic, group, queueId, offset: end } of givenUpMarks(this.deps, [], [namesOf(key).topic])) {
      const offset = isGivenUp(row) ? end : Math.min(end, row.queues[queueId]?.[1] ?? 0);
      if (offset > (offsets.query(topic, group, queueId) ?? 0)) offsets.commit(topic, group, queueId, offset);
    }
  }

  private drop(matches: (names: { topic: string; group: string }) => boolean, logOffset: number): void {
    for (const [key, member] of this.connected) if (matches(member)) this.disconnect(key);
    for (const key of this.table.confirmed.keys()) if (matches(namesOf(key))) this.table.apply(key, null, logOffset);
  }
}
