import { Requests } from '@batonmq/protocol';
import { decodeReply, type RemotingClient } from '@batonmq/remoting';
import { findConsistentPoint } from '../epochs/consistent-point';
import type { EpochEntry } from '../epochs/epoch-entry';

const TIMEOUT_MS = 500;

interface OwnLog {
  readonly brokerName: string;
  readonly epochs: readonly EpochEntry[];
  readonly maxOffset: number;
}

/**
 * The brokers whose epochs show that their log equals this one up to `end`. Their role does not matter: a damaged
 * master may need replicas that left the SyncStateSet, and a slave's master may have diverged from it. Never throws.
 */
export async function matchingReplicas(
  remoting: Pick<RemotingClient, 'invoke'>,
  addresses: readonly string[],
  own: OwnLog,
  end: number,
): Promise<string[]> {
  const matches = async (address: string): Promise<boolean> => {
    const body = await epochsAt(remoting, address);
    const epochs = body.epochList.map(({ epoch, startOffset }) => ({ epoch, startOffset: Number(startOffset) }));
    const point = findConsistentPoint(own.epochs, own.maxOffset, epochs, body.maxOffset);
    return body.brokerName === own.brokerName && point >= end;
  };
  const results = await Promise.all(addresses.map((address) => matches(address).catch(() => false)));
  return addresses.filter((_, at) => results[at]);
}

/** The highest epoch in the logs of those replicas of the group that respond; -1 if none does. Never throws. */
export async function highestEpochAt(
  remoting: Pick<RemotingClient, 'invoke'>,
  addresses: readonly string[],
  brokerName: string,
): Promise<number> {
  const bodies = await Promise.all(addresses.map((address) => epochsAt(remoting, address).catch(() => undefined)));
  return Math.max(
    -1,
    ...bodies.map((body) => (body?.brokerName === brokerName ? (body.epochList.at(-1)?.epoch ?? -1) : -1)),
  );
}

async function epochsAt(remoting: Pick<RemotingClient, 'invoke'>, address: string) {
  const type = Requests.GetBrokerEpochCache;
  return decodeReply(type, await remoting.invoke(address, type.request({}), TIMEOUT_MS)).body;
}
