import type { Decoded } from './codecs';
import { boolean, integer, list, maybe, name, object, or, string, table } from './schemas';

/** Some clients, such as NewLife's for .NET, leave zeros out of their JSON. */
export const messageQueue = object({ brokerName: name, queueId: or(integer, 0), topic: name });
/** One queue of a topic in one replica group. @source MessageQueue */
export type MessageQueue = Decoded<typeof messageQueue>;

const queueData = object({
  brokerName: string,
  /** Bit mask: 2 writable, 4 readable. */
  perm: or(integer, 6),
  readQueueNums: or(integer, 16),
  topicSysFlag: maybe(integer),
  writeQueueNums: or(integer, 16),
});

export const brokerData = object({
  /** `host:port` by broker ID; the master has ID 0. */
  brokerAddrs: table(string),
  brokerName: or(string, ''),
  cluster: maybe(string),
  enableActingMaster: maybe(boolean),
  zoneName: maybe(string),
});
/** The members of one replica group. @source BrokerData, BrokerMemberGroup */
export type BrokerData = Decoded<typeof brokerData>;

export const topicRouteData = object({
  brokerDatas: list(brokerData),
  orderTopicConf: maybe(string),
  queueDatas: list(queueData),
});
/** @source TopicRouteData */
export type TopicRouteData = Decoded<typeof topicRouteData>;

/** Replica groups by name, and their names by cluster. @source ClusterInfo */
export const clusterInfo = object({
  brokerAddrTable: table(brokerData),
  clusterAddrTable: table(list(string)),
  /** BatonMQ extension: by advertised address, where the two differ. */
  internalAddresses: maybe(table(string).wrapped),
  /**
   * BatonMQ extension: by broker name, the masters whose route another broker has. `isClaiming`: it has registered
   * since. Otherwise it may have stopped without closing its connection.
   */
  displacedMasters: maybe(table(list(object({ address: string, isClaiming: boolean }))).wrapped),
  /** BatonMQ extension, only from a proxy: by limit, how long ago that proxy last reached it. */
  limitReachedAgoMs: maybe(table(integer).wrapped),
  /** BatonMQ extension: the release of the responding server, and the highest format that it reads. */
  batonmqRelease: maybe(string),
  batonmqFormatVersion: maybe(integer),
  /** BatonMQ extension: when a certificate of the responding server expires, in epoch ms, if that is soon. */
  certificateExpiresMs: maybe(integer),
  /** BatonMQ extension: the configuration warnings and log summary of the responding server, as JSON. */
  batonmqDiagnostics: maybe(string),
  /** BatonMQ extension, only from a proxy: the port on which it serves gRPC. */
  grpcPort: maybe(integer),
});

export const topicList = object({ brokerAddr: maybe(string), topicList: list(string) });
