import type { Scope } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import type { RemotingClient } from '@batonmq/remoting';
import type { ReplicaAddresses } from '../controller/replica-addresses';

export interface HaAddressPusherPorts {
  readonly selfId: () => number;
  /** Ids of the slaves that have a connection. */
  readonly connected: () => readonly number[];
}

const PERIOD_MS = 1000;
/** Every broker has registered with a name server again by then. */
const DURATION_MS = 30_000;
const TIMEOUT_MS = 1000;

/**
 * Pushes a new master's HA address (906) to slaves that have not connected. Java slaves otherwise learn it only from a
 * name server, which takes up to 30 s.
 */
export class HaAddressPusher {
  private scope: Scope | undefined;

  constructor(
    private readonly remoting: Pick<RemotingClient, 'invoke'>,
    private readonly replicaAddresses: Pick<ReplicaAddresses, 'others' | 'refresh'>,
    private readonly own: { readonly brokerAddr: string; readonly haServerAddr: string },
    private readonly ports: HaAddressPusherPorts,
  ) {}

  /** Call for each master epoch. @param master the scope of the master role */
  begin(master: Scope): void {
    this.scope?.end();
    const scope = master.child('a new master');
    this.scope = scope;
    scope.timers.after(DURATION_MS, () => scope.end());
    scope.timers.every(PERIOD_MS, () => scope.spawn('push the HA address', () => this.push(scope)));
  }

  private async push(scope: Scope): Promise<void> {
    const isMissing = ([id]: readonly [number, string]): boolean => !this.ports.connected().includes(id);
    const known = this.replicaAddresses.others(this.ports.selfId());
    if (known.length > 0 && !known.some(isMissing)) return;
    await scope.wait(this.replicaAddresses.refresh());
    const { haServerAddr: masterHaAddress, brokerAddr: masterAddress } = this.own;
    for (const [, address] of this.replicaAddresses.others(this.ports.selfId()).filter(isMissing)) {
      const request = Requests.ExchangeBrokerHaInfo.request({
        masterHaAddress,
        masterAddress,
        masterFlushOffset: 0,
      });
      // A slave that is down looks up the address when it restarts.
      this.remoting.invoke(address, request, TIMEOUT_MS).catch(() => {});
    }
  }
}
