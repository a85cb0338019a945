// What a slave asks its master before it connects to the HA port. Both use EXCHANGE_BROKER_HA_INFO (906).
import { Requests } from '@batonmq/protocol';
import { ResponseCode, decodeReply, type RemotingClient } from '@batonmq/remoting';

type Remoting = Pick<RemotingClient, 'invoke'>;

/** What a master reports about its HA port and its log. */
export interface HaInfo {
  readonly haAddress: string;
  /** It sends a `syncFromLastFile` slave the older files with pending messages too. */
  readonly sendsHeldLog: boolean;
  /** Undefined for a Java master, which cannot be asked for checksums either. */
  readonly commitLogFileSize: number | undefined;
  readonly sharedSettings?: string | undefined;
  /** Start of its log; undefined for a Java master. */
  readonly logStart?: number | undefined;
  readonly historyId?: string | undefined;
}

const TIMEOUT_MS = 1000;

/** @returns undefined if the broker at `address` is not the master */
export async function fetchHaInfo(remoting: Remoting, address: string): Promise<HaInfo | undefined> {
  const request = Requests.ExchangeBrokerHaInfo.request({});
  const response = await remoting.invoke(address, request, TIMEOUT_MS);
  if (response.code !== ResponseCode.SUCCESS) return undefined;
  const {
    masterHaAddress: haAddress,
    sendsHeldLog = false,
    commitLogFileSize,
    sharedSettings,
    logStart,
    historyId,
  } = Requests.ExchangeBrokerHaInfo.response.header.of(response);
  return haAddress ? { haAddress, sendsHeldLog, commitLogFileSize, sharedSettings, logStart, historyId } : undefined;
}

/** The master's `ReplicaLog.checksumBefore(commonOffset)`. */
export async function fetchChecksum(
  remoting: Remoting,
  address: string,
  commonOffset: number,
): Promise<number | undefined> {
  const response = await remoting.invoke(address, Requests.ExchangeBrokerHaInfo.request({ commonOffset }), TIMEOUT_MS);
  return decodeReply(Requests.ExchangeBrokerHaInfo, response).header.commonChecksum;
}
