import type { QueueEnd } from '@batonmq/broker-store/internals';
import { errorFields } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { call } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';

const TIMEOUT_MS = 2000;
/** After a restart of the group, its master is the only member at first. The other replicas get this long to return. */
const RETURN_MS = 10_000;

type Deps = Pick<BrokerCore, 'host' | 'config' | 'store' | 'remoting' | 'replication'>;

/** Lets missing oldest log files expire once every member of the SyncStateSet has reported that it lacks them too. */
export class MissingFiles {
  private firstAskedMs: number | undefined;

  constructor(private readonly deps: Deps) {}

  /** @returns whether files have expired @throws HostError */
  async expire(): Promise<boolean> {
    const { host, store, replication } = this.deps;
    const { log } = store;
    if (replication === undefined || log.firstPresentOffset() <= log.minOffset()) return false;
    const members = await replication.replicas.currentMembers();
    const selfId = replication.state().brokerControllerId;
    if (members === undefined || selfId < 0) return false;
    const others = replication.replicas.others(selfId);
    if (members.some((id) => id !== selfId && !others.some(([other]) => other === id))) return false;
    const nowMs = host.clock.monotonicMs();
    this.firstAskedMs ??= nowMs;
    const mayReturn = nowMs - this.firstAskedMs < RETURN_MS;
    // A replica outside the set counts too if the files can be repaired from it.
    const sources = await replication.replicasWith(log.minOffset() + log.fileSize);
    const asked = others.filter(([id, address]) => mayReturn || members.includes(id) || sources.includes(address));
    const starts = asked.map(([id, address]) => this.logStartOf(id, address, members.includes(id)).catch(() => 0));
    const start = Math.min(log.firstPresentOffset(), ...(await Promise.all(starts)));
    if (start <= log.minOffset()) return false;
    const knowing = store.damage.hidesQueueOffsets ? asked.filter(([, address]) => sources.includes(address)) : [];
    const ends = await Promise.all(knowing.map(([, address]) => this.queueEndsOf(address, start)));
    return store.damage.expireMissing(start, ends.flat());
  }

  /**
   * A power loss may have taken units that another replica still has. The queues must continue at the same offsets on
   * both.
   * @returns what the replica has reported until it failed; nothing from a Java broker
   */
  private async queueEndsOf(address: string, logStart: number): Promise<QueueEnd[]> {
    const { host, remoting } = this.deps;
    const ends: QueueEnd[] = [];
    try {
      for (let page = 0, more = true; more; page++) {
        const header = { logStart, page, forRepair: true };
        const { body } = await call(remoting, address, Requests.GetQueueEnds, header, undefined, TIMEOUT_MS);
        for (const end of body.ends) ends.push(end);
        ({ more } = body);
      }
    } catch (error) {
      host.log.warn({ address, ...errorFields(error) }, 'failed to fetch the queue offsets of the missing files');
    }
    return ends;
  }

  /** The offset below which a replica has no log; 0 if that is unknown. @throws RemotingError, RequestRejected */
  private async logStartOf(id: number, address: string, isMember: boolean): Promise<number> {
    const { remoting, config } = this.deps;
    const { body } = await call(remoting, address, Requests.GetBrokerEpochCache, {}, undefined, TIMEOUT_MS);
    // Another broker may have taken over the address.
    if (body.brokerName !== config.brokerName || (isMember && (body.brokerControllerId ?? id) !== id)) return 0;
    const start = body.firstPresentOffset ?? (await this.javaLogStart(address));
    return start < 0 ? Infinity : start;
  }

  private async javaLogStart(address: string): Promise<number> {
    const { body } = await call(this.deps.remoting, address, Requests.GetBrokerRuntimeInfo, {}, undefined, TIMEOUT_MS);
    return Number(body.table['commitLogMinOffset']) || 0;
  }
}
