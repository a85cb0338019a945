import type { Clock } from '@batonmq/host';
import { writeJson } from '@batonmq/remoting';
import type { EpochEntry } from './epochs/epoch-entry';
import type { MasterLink } from './replication/master-link';
import type { SlaveLink } from './replication/slave-link';

/** The largest int64, which must be written exactly. */
const NO_END = 9223372036854775807n;

/** @source EpochEntryCache */
export function epochCacheBody(
  who: {
    readonly clusterName: string;
    readonly brokerName: string;
    /** 0 for a master. */
    readonly brokerId: number;
    /** BatonMQ extension: identifies the responder, since an address may move to another replica's machine. */
    readonly brokerControllerId: number;
    /** BatonMQ extension: see `ReplicaLog.firstPresentOffset`. */
    readonly firstPresentOffset?: number | undefined;
    /** BatonMQ extension: what this broker tells a controller when it registers. */
    readonly electionSettings?: object;
  },
  epochs: readonly EpochEntry[],
  maxOffset: number,
  /** BatonMQ extension: end of the last message known to be acknowledged. */
  acknowledgedOffset?: number,
): Buffer {
  const epochList = epochs.map(({ epoch, startOffset }, i) => ({
    endOffset: epochs[i + 1]?.startOffset ?? NO_END,
    epoch,
    startOffset,
  }));
  return writeJson({ ...who, epochList, maxOffset, acknowledgedOffset });
}

export interface RuntimeInfo {
  readonly master: boolean;
  readonly maxOffset: number;
  readonly inSyncSlaves: number;
  readonly links: readonly {
    readonly slave: Pick<SlaveLink, 'remote' | 'ack' | 'next' | 'rate'>;
    readonly inSync: boolean;
    /** Time since the slave was last caught up, if known. */
    readonly behindMs?: number | undefined;
    /** A classic slave does not tell its id. */
    readonly slaveId?: number | undefined;
  }[];
  readonly haAddress: string;
  readonly link: Pick<MasterLink, 'rate' | 'lastReadMs' | 'lastWriteMs'> | undefined;
}

/** @source HARuntimeInfo */
export function runtimeInfoBody(clock: Clock, facts: RuntimeInfo): Buffer {
  const { master, maxOffset, inSyncSlaves, links, haAddress, link } = facts;
  const wall = (monotonicMs: number | undefined): number =>
    monotonicMs === undefined ? 0 : Math.round(clock.wallMs() - (clock.monotonicMs() - monotonicMs));
  return writeJson({
    master,
    masterCommitLogMaxOffset: master ? maxOffset : 0,
    inSyncSlaveNums: inSyncSlaves,
    haConnectionInfo: links.map(({ slave, inSync, behindMs, slaveId }) => ({
      addr: slave.remote,
      slaveAckOffset: slave.ack,
      diff: maxOffset - slave.ack,
      inSync,
      // These two are BatonMQ extensions, which Java tools ignore.
      behindMs: behindMs && Math.round(behindMs),
      slaveId,
      transferredByteInSecond: slave.rate.perSecond(),
      transferFromWhere: slave.next,
    })),
    haClientRuntimeInfo: {
      masterAddr: master ? '' : haAddress,
      maxOffset: master ? 0 : maxOffset,
      transferredByteInSecond: link?.rate.perSecond() ?? 0,
      lastReadTimestamp: wall(link?.lastReadMs),
      lastWriteTimestamp: wall(link?.lastWriteMs),
      masterFlushOffset: 0,
    },
  });
}
