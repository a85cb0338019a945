import { NameServers, responseCodeOf } from '@batonmq/cluster-client';
import { textOf, type Cancel, type Host } from '@batonmq/host';
import { ResponseCode, type RemotingClient, type Sign } from '@batonmq/remoting';
import type { MasterWatch } from './forwarder';

/** A name server without users gives the second code for wrong credentials. It admits the right ones at any time. */
const DENIALS: readonly unknown[] = [ResponseCode.NO_PERMISSION, ResponseCode.SERVICE_NOT_AVAILABLE];

const FRESH_MS = 50;

export interface NameServerWatchOptions {
  readonly namesrvAddr: string | undefined;
  readonly brokerClusterName: string;
  readonly brokerName: string;
  /** The address of the supervised broker. */
  readonly ownAddress: string;
  /** Signs with the cluster's credentials. Applied per request, because the client also forwards users' requests. */
  readonly sign?: Sign | undefined;
}

/** Looks up the master of a replica group on the name servers, on demand. */
export class NameServerWatch implements MasterWatch {
  private readonly listeners = new Set<() => void>();
  /** The name servers whose last response was NO_PERMISSION. */
  private readonly rejecting = new Set<string>();
  private readonly nameServers: NameServers;
  private master: string | undefined;
  private lookedUpMs = -Infinity;
  /** Whether the supervised broker is down. If so, routes that still list it as master are ignored. */
  isBrokerDown = true;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'log'>,
    client: Pick<RemotingClient, 'invoke'>,
    private readonly options: NameServerWatchOptions,
  ) {
    this.nameServers = new NameServers(client, () => options.namesrvAddr, { sign: options.sign });
  }

  current(): ReturnType<MasterWatch['current']> {
    if (this.host.clock.monotonicMs() - this.lookedUpMs >= FRESH_MS) void this.lookUp();
    if (this.master === undefined || (this.isBrokerDown && this.master === this.options.ownAddress)) return undefined;
    // Name servers do not report the epoch. Every master accepts epoch 0.
    return { address: this.master, epoch: 0 };
  }

  whenChanged(listener: () => void): Cancel {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  private async lookUp(): Promise<void> {
    this.lookedUpMs = Infinity;
    const known = await Promise.all(this.nameServers.all.map((one) => this.masterAt(one)));
    this.lookedUpMs = this.host.clock.monotonicMs();
    const masters = known.filter((address) => address !== undefined);
    // If name servers disagree, the one that lists another broker is more recent.
    const found = masters.find((address) => address !== this.options.ownAddress) ?? masters[0];
    if (found === this.master) return;
    this.master = found;
    for (const listener of [...this.listeners]) listener();
  }

  private rejectedBy(nameServer: string, remark: string | undefined): void {
    if (this.rejecting.has(nameServer)) return;
    this.rejecting.add(nameServer);
    this.host.log.warn(
      { nameServer, remark },
      'name server denied the master lookup: check innerClientAuthenticationCredentials',
    );
  }

  private async masterAt(nameServer: string): Promise<string | undefined> {
    try {
      const master = await this.nameServers.masterAt(
        nameServer,
        this.options.brokerClusterName,
        this.options.brokerName,
      );
      this.rejecting.delete(nameServer);
      return master;
    } catch (error) {
      if (DENIALS.includes(responseCodeOf(error))) this.rejectedBy(nameServer, textOf(error));
      else this.host.log.debug({ nameServer, error: textOf(error) }, 'failed to fetch group members from name server');
      return undefined;
    }
  }
}
