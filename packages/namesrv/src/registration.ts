import type { DataVersion } from '@batonmq/message';

/** A decoded REGISTER_BROKER (103) request. */
export interface Registration {
  readonly clusterName: string;
  readonly brokerName: string;
  readonly brokerAddr: string;
  /** 0: master. */
  readonly brokerId: number;
  readonly haServerAddr: string;
  /** Default: {@link DEFAULT_BROKER_TIMEOUT_MS}. */
  readonly heartbeatTimeoutMs?: number | undefined;
  /** Undefined for 4.x brokers, whose slaves never update the group's topics. */
  readonly enableActingMaster?: boolean | undefined;
  readonly zoneName?: string | undefined;
  readonly table: TopicTableRegistration;
  /** Undefined: `table` has all topics of the broker. */
  readonly delta?: TopicDelta | undefined;
}

/** Marks an incremental registration: the table has only the changes between two versions (namesrv.md 18). */
export interface TopicDelta {
  /** The base version; {@link NO_TOPICS} starts a full registration. */
  readonly since: string;
  readonly upTo: string;
  /** More chunks follow. */
  readonly more: boolean;
}

/** The body of a registration. */
export interface TopicTableRegistration {
  readonly version: DataVersion;
  readonly topics: readonly TopicRegistration[];
  /** Topics that the broker reports as deleted. */
  readonly gone: readonly string[];
  readonly mappings: readonly TopicMapping[];
  /** Undefined keeps the current list; empty clears it. */
  readonly filterServers: readonly string[] | undefined;
}

export interface TopicRegistration {
  readonly topic: string;
  readonly readQueueNums: number;
  readonly writeQueueNums: number;
  /** Bits: 4 read, 2 write, 1 inherit. */
  readonly perm: number;
  /** Undefined if the body format omits it; the current flag is then kept. */
  readonly topicSysFlag: number | undefined;
}

/** Queue mapping of a static topic. `info` is returned to clients. */
export interface TopicMapping {
  readonly topic: string;
  readonly brokerName: string;
  readonly info: unknown;
}

/** @source RouteInfoManager.DEFAULT_BROKER_CHANNEL_EXPIRED_TIME */
export const DEFAULT_BROKER_TIMEOUT_MS = 120_000;

export const MASTER_ID = 0;
export const PERM_READ = 4;
export const PERM_WRITE = 2;
