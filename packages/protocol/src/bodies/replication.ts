import * as v from 'valibot';
import type { Decoded } from './codecs';
import { boolean, integer, list, maybe, number, object, or, string } from './schemas';
import { count } from './stats';

/** Broker IDs. Responses that name no master have neither member. @source SyncStateSet */
export const syncStateSet = object({
  syncStateSet: maybe(v.array(integer)),
  syncStateSetEpoch: maybe(integer),
  /** BatonMQ extension: replicas outside the set that may still be elected. */
  eligibleReplicas: maybe(v.array(integer)),
});

const replica = object({
  brokerId: integer,
  brokerAddress: or(string, ''),
  alive: or(boolean, false),
  internalAddress: maybe(string),
  /** BatonMQ only: an asyncLearner, which never joins the SyncStateSet. */
  learner: maybe(boolean),
  /** BatonMQ only: it runs, but has announced its stop. */
  stopping: maybe(boolean),
  /** BatonMQ only: why it could not serve as master. */
  unfit: maybe(string),
  /** BatonMQ only: it is outside the SyncStateSet, but has every confirmed message. */
  eligible: maybe(boolean),
  /** BatonMQ only: the master is unfit, and this replica would be elected if it resigned. */
  successor: maybe(boolean),
});

/** @source BrokerReplicasInfo.ReplicasInfo */
export const replicasInfo = object({
  masterBrokerId: maybe(integer),
  masterAddress: maybe(string),
  masterEpoch: count,
  syncStateSetEpoch: count,
  inSyncReplicas: list(replica),
  notInSyncReplicas: list(replica),
});

export const damage = object({
  ranges: list(
    object({
      from: number,
      to: number,
      /** The queue offsets `[from, to)` in it. Omits light message queues, and records that are not dispatched. */
      messages: list(object({ topic: string, queueId: number, from: number, to: number })),
    }),
  ),
  /** The messages below queue offset `to` are not served. */
  queues: list(object({ topic: string, queueId: number, to: number })),
});
/** Corrupt ranges `[from, to)` of a broker's commit log, and its damaged compacted queues. */
export type Damage = Decoded<typeof damage>;

export const epochCache = object({
  clusterName: or(string, ''),
  brokerName: or(string, ''),
  /** 0 on the master. */
  brokerId: or(number, -1),
  /** BatonMQ only: the ID that the controller assigned. */
  brokerControllerId: maybe(number),
  maxOffset: or(number, -1),
  /** BatonMQ only: end of the last message that the replica knows to be acknowledged. */
  acknowledgedOffset: maybe(number),
  /** BatonMQ only: start of the oldest commit log file that is not missing; -1 if the log is empty. */
  firstPresentOffset: maybe(number),
  /** BatonMQ only: the extensions of the broker's registration (request 1003), for a controller that adopts it. */
  electionSettings: maybe(
    object({
      internalAddress: maybe(string),
      acceptsElections: boolean,
      ackReplicas: maybe(integer),
      learner: maybe(boolean),
    }),
  ),
  epochList: list(object({ epoch: number, startOffset: count, endOffset: count })),
});
/** The master epochs in a broker's commit log, oldest first. @source EpochEntryCache */
export type EpochCache = Decoded<typeof epochCache>;

export const haStatus = object({
  master: or(boolean, false),
  masterCommitLogMaxOffset: count,
  inSyncSlaveNums: count,
  /** On a master: one entry per connected slave. */
  haConnectionInfo: list(
    object({
      addr: string,
      slaveAckOffset: count,
      diff: count,
      inSync: or(boolean, false),
      transferredByteInSecond: count,
      transferFromWhere: count,
      behindMs: maybe(number),
      /** BatonMQ extension: the slave's replica id, in controller mode. */
      slaveId: maybe(number),
    }),
  ),
  /** On a slave: its connection to the master. */
  haClientRuntimeInfo: maybe(
    object({
      masterAddr: maybe(string),
      transferredByteInSecond: count,
      maxOffset: count,
      lastReadTimestamp: count,
      lastWriteTimestamp: count,
      masterFlushOffset: count,
    }),
  ),
});
/** Replication state of a broker; offsets and `diff` are in bytes. @source HARuntimeInfo */
export type HaStatus = Decoded<typeof haStatus>;

const candidate = { brokerId: integer, alive: boolean, inSync: boolean, epoch: number, maxOffset: number };

const election = object({
  timeMs: or(number, 0),
  clusterName: string,
  brokerName: string,
  masterEpoch: integer,
  /** Absent if the group was left without a master. */
  masterBrokerId: maybe(integer),
  formerMasterBrokerId: maybe(integer),
  /** The last master that served. */
  lastMasterBrokerId: maybe(integer),
  cause: string,
  /** `no-election` for an outage in which none was possible. */
  because: maybe(string),
  /** Why the new master may lack acknowledged messages: `forced`, `power-loss`, `unreplicated` or `unknown`. */
  lossRisk: maybe(string),
  /** For a forced election: how far the new master's log ended before the longest one, by the last heartbeats. */
  missingBytes: maybe(number),
  /** What replicas removed from their logs to follow the new master. */
  truncations: list(object({ brokerId: integer, bytes: number, confirmedBytes: number })),
  /** When the group lost its master. The entries of one incident share it. */
  sinceMs: or(number, 0),
  /** From `sinceMs` until a master served again; absent until then, or if it was not measurable. */
  durationMs: maybe(number),
  /** No master has served since. */
  isOngoing: or(boolean, false),
  /** The log position is known only for replicas that were alive. */
  candidates: list(object({ ...candidate, address: or(string, ''), epoch: maybe(number), maxOffset: maybe(number) })),
});
/** An election or an outage in the controller's history. Its README explains the values. */
export type Election = Decoded<typeof election>;

const syncStateChange = object({
  timeMs: number,
  clusterName: string,
  brokerName: string,
  brokerId: integer,
  address: string,
  /** `caught-up` if the replica joined; otherwise why it left. */
  cause: string,
  /** After the change. */
  syncStateSet: list(integer),
});
/** A replica has joined or left a SyncStateSet, other than by an election. */
export type SyncStateChange = Decoded<typeof syncStateChange>;

export const electionHistory = object({ elections: list(election), syncStateChanges: list(syncStateChange) });

export const electionPreview = object({
  brokerName: string,
  masterBrokerId: maybe(integer),
  masterEpoch: integer,
  highestOffset: number,
  candidates: list(
    object({
      ...candidate,
      address: string,
      /** Absent if the logs may have diverged, so that their ends cannot be compared. */
      lostBytes: maybe(number),
      elected: v.picklist(['clean', 'unclean', 'no']),
    }),
  ),
});
/** What electing each replica of a group would lose. */
export type ElectionPreview = Decoded<typeof electionPreview>;

export const queueEnds = object({
  ends: list(
    object({
      topic: string,
      queueId: integer,
      maxOffset: integer,
      isBatch: boolean,
      lastStoreTimestamp: v.optional(integer),
    }),
  ),
  /** There is another page. */
  more: boolean,
  /** The queues that are left out have a record below this log offset. */
  logEnd: integer,
});

export const unlistedBroker = object({
  clusterName: string,
  brokerName: string,
  /** Absent if the broker has not been given an id. */
  brokerId: maybe(number),
  address: string,
  reason: string,
});
/** BatonMQ extension: a running broker that the controllers do not list in its replica group, and why. */
export type UnlistedBroker = Decoded<typeof unlistedBroker>;

export const missingFiles = object({
  /** How many files have not expired, or follow an owed message. Elections prefer a replica that has them all. */
  unexpiredFiles: number,
  /** How many a master needs: those unless they are archived, and those that pending messages keep. */
  neededFiles: number,
  /** The pending and unread messages in them, as phrases for an operator, such as `pending timer messages`. */
  messages: list(string),
});

export type MissingFiles = Decoded<typeof missingFiles>;

export const releasedLog = object({
  /** Nothing below this commit log offset is owed. */
  owedFrom: number,
  /** No reader needs anything below this offset, not even an absent one. Absent: the same. */
  neededFrom: maybe(number),
  /** The result of `encodeSpaceHolder`, if something holds the log from there. */
  holder: maybe(string),
});

const topicReader = object({ group: string, topic: string });

export type TopicReader = Decoded<typeof topicReader>;

export const owedMessagesQuery = object({
  /** The groups that have offsets in a topic on other replica groups, and therefore expect its messages here too. */
  readersElsewhere: list(topicReader),
});

const backlog = object({ group: string, topic: string, count: number });

export const owedMessages = object({
  /** The messages that groups have not acknowledged, in the log or in the archive; the largest backlog first. */
  backlogs: list(backlog),
  /** What the broker has yet to put into queues, as phrases for an operator, such as `timer messages`. */
  pending: list(string),
  /** Those that were neither redriven nor discarded. Like all that follows, they do not go away by waiting. */
  deadLetters: list(backlog),
  /** How many transactions are in TRANS_CHECK_MAX_TIME_TOPIC, because their producers never decided them. */
  discardedTransactions: number,
  /** Unread messages in topics to which the group's online members no longer subscribe. */
  unsubscribedBacklogs: list(backlog),
  /** The compacted topics that have messages. */
  compactedTopics: list(string),
  /** The topics with messages that their `reserve.time` still keeps, because it is longer than the broker's. */
  retainedTopics: list(string),
  /** The other topics and LMQs with messages that wait for their first group. */
  topicsWithoutReaders: list(string),
  /** Unread messages that are not owed, such as those of absent broadcasting members. */
  unowedBacklogs: list(backlog),
  /** How many entries were left out, because each list has at most 100. */
  omitted: number,
});

/** BatonMQ extension. A replica group is drained if it has nothing but `unowedBacklogs`. */
export type OwedMessages = Decoded<typeof owedMessages>;
