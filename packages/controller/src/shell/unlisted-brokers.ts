import type { Clock } from '@batonmq/host';
import type { UnlistedBroker } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { LRUCache } from '@batonmq/host/lru-cache';
import type { Outcome } from '../core/decision';
import type { ControllerStateMachine } from '../core/state-machine';
import type { BrokerLiveness } from './broker-liveness';

/** A rejected broker tries again within 5 s for as long as it runs. */
const REMEMBERED_MS = 10_000;
/** Requests are untrusted input. This bounds the characters of all remembered rejections. */
const MAX_SIZE = 1 << 20;
/** The broker's next registration may go to another controller, so this one must forget the report by itself. */
const FOREIGN_REMEMBERED_MS = 3_600_000;
const MAX_FOREIGN_SIZE = 1 << 15;
const MAX_LISTED = 1000;

/**
 * The running brokers that belong to no replica group. A broker without a role does not register with the name
 * servers, so the controller that rejects it is the only node that knows of it.
 */
export class UnlistedBrokers {
  private readonly rejected = new LRUCache<string, { broker: UnlistedBroker; atMs: number }>({
    maxSize: MAX_SIZE,
    sizeCalculation: ({ broker }) => JSON.stringify(broker).length,
  });
  /** The time of each report, by address. */
  private readonly foreign = new LRUCache<string, number>({
    maxSize: MAX_FOREIGN_SIZE,
    sizeCalculation: (_, address) => address.length + 1,
  });

  constructor(
    private readonly clock: Clock,
    private readonly machine: Pick<ControllerStateMachine, 'groups'>,
    private readonly liveness: Pick<BrokerLiveness, 'living'>,
  ) {}

  /** Records the outcome of a broker's request for an id, or of its registration. */
  record(broker: Omit<UnlistedBroker, 'reason'>, { code, remark = `code ${code}` }: Outcome): void {
    this.foreign.delete(broker.address);
    if (code === ResponseCode.SUCCESS) {
      this.rejected.delete(broker.address);
    } else if (code !== ResponseCode.CONTROLLER_NOT_LEADER) {
      this.rejected.set(broker.address, { broker: { ...broker, reason: remark }, atMs: this.clock.monotonicMs() });
    }
  }

  /** Remembers, until its next request, that a broker has exited because its store is that of another group. */
  recordForeignStore(address: string): void {
    this.foreign.set(address, this.clock.monotonicMs());
  }

  /** Undefined if there are none. */
  foreignStores(): string[] | undefined {
    const sinceMs = this.clock.monotonicMs() - FOREIGN_REMEMBERED_MS;
    const recent = [...this.foreign].filter(([, atMs]) => atMs >= sinceMs);
    return recent.length === 0 ? undefined : recent.map(([address]) => address);
  }

  list(): UnlistedBroker[] {
    const byAddress = new Map<string, UnlistedBroker>();
    // A broker that was running when the controllers forgot it does not register again, but still sends heartbeats.
    for (const { clusterName, brokerName, brokerId, brokerAddr: address } of this.liveness.living()) {
      const registered = this.machine.groups.get(brokerName)?.replicas.get(brokerId)?.address;
      if (registered === address) continue;
      const reason = `its id ${brokerId} ${registered === undefined ? 'is unknown' : `belongs to ${registered}`}`;
      byAddress.set(address, { clusterName, brokerName, brokerId, address, reason });
    }
    const sinceMs = this.clock.monotonicMs() - REMEMBERED_MS;
    for (const { broker, atMs } of this.rejected.values()) {
      const { brokerName, brokerId = -1, address } = broker;
      const isAdopted = this.machine.groups.get(brokerName)?.replicas.get(brokerId)?.address === address;
      if (atMs >= sinceMs && !isAdopted) byAddress.set(address, broker);
    }
    return [...byAddress.values()].slice(0, MAX_LISTED);
  }
}
