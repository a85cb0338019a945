import { textOf, type Host } from '@batonmq/host';
import { resolveServers, sleep } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type OutgoingRequest, type RemotingClient, type RemotingCommand } from '@batonmq/remoting';
import { HaError } from '../errors';
import { ControllerAddresses } from './controller-addresses';

export type ControllerRemoting = Pick<
  RemotingClient,
  'invoke' | 'oneway' | 'closeAddress' | 'onConnected' | 'onConnectionLost' | 'frameOf' | 'keepWhenSilent'
>;

export interface ControllerClientOptions {
  /** `;` separated addresses. The list is kept even if DNS lookups fail (`dns-gone`). */
  readonly controllerAddr: string;
  readonly fetchControllerAddrByDnsLookup?: boolean | undefined;
  /** The connection to a controller is closed after this long without a response. */
  readonly silenceMs: number;
  /** The last request on such a connection. It tells the controller that the end of the connection is no failure. */
  readonly reconnectNotice?: () => OutgoingRequest | undefined;
}

const FIND_TIMEOUT_MS = 1000;
const CALL_TIMEOUT_MS = 3000;
/** Per attempt, so that a hung leader does not use up the whole deadline. */
const TRY_TIMEOUT_MS = 1500;
const RETRY_MS = 50;
/**
 * While the leader does not respond, the other controllers are asked at this interval whether they have replaced it.
 */
const SUCCESSOR_POLL_MS = 250;

/** Sends requests to the controller leader. Rediscovers it after CONTROLLER_NOT_LEADER or a lost connection. */
export class ControllerClient {
  private readonly known: ControllerAddresses;
  /** Receives heartbeats even if it is not among `addresses`, and even while requests to it fail. */
  private lastLeader: string | undefined;
  private isResolving = false;
  private leaderAddress: string | undefined;
  /** The last leader that failed; followers may still report it. */
  private suspect: string | undefined;
  private finding: Promise<string | undefined> | undefined;
  private readonly heartbeatsInFlight = new Set<string>();
  /** By address: send time of the first request since the last response. */
  private readonly pendingSinceMs = new Map<string, number>();

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log' | 'network'>,
    private readonly remoting: ControllerRemoting,
    private readonly options: ControllerClientOptions,
    onLeaderLost: () => void,
  ) {
    this.known = new ControllerAddresses(options.controllerAddr);
    // The end of a connection starts an election, so only `silenceMs` may cause it.
    remoting.keepWhenSilent((address) => this.allAddresses().has(address));
    // The silence of an earlier connection says nothing about a new one. Closing that for it would make a controller
    // that has just returned replace a healthy master.
    remoting.onConnected((address) => this.pendingSinceMs.delete(address));
    remoting.onConnectionLost((address) => {
      if (address !== this.lastLeader) return;
      this.invalidateLeader(address);
      onLeaderLost();
    });
  }

  /** One address per controller. */
  get addresses(): readonly string[] {
    return this.known.members;
  }

  get leader(): string | undefined {
    return this.leaderAddress;
  }

  /**
   * Sends an idempotent request to the leader, retrying until `timeoutMs` has elapsed.
   * @returns a response with any code except CONTROLLER_NOT_LEADER
   * @throws HaError HA_CONTROLLER
   */
  async call(request: OutgoingRequest, timeoutMs = CALL_TIMEOUT_MS): Promise<RemotingCommand> {
    const deadline = this.host.clock.monotonicMs() + timeoutMs;
    let reason = this.noLeaderMessage();
    for (;;) {
      const left = deadline - this.host.clock.monotonicMs();
      if (left <= 0) throw new HaError('HA_CONTROLLER', `request ${request.code}: ${reason}`);
      try {
        return await this.callOnce(request, Math.min(left, TRY_TIMEOUT_MS));
      } catch (error) {
        reason = textOf(error);
      }
      await sleep(this.host.timers, Math.min(RETRY_MS, left));
    }
  }

  /**
   * Sends a request without retrying.
   * @throws HaError HA_CONTROLLER; the request may have been executed
   */
  async callOnce(request: OutgoingRequest, timeoutMs = CALL_TIMEOUT_MS): Promise<RemotingCommand> {
    const leader = this.leaderAddress ?? (await this.findLeader());
    if (leader === undefined) throw new HaError('HA_CONTROLLER', this.noLeaderMessage());
    const response = await this.unlessReplaced(leader, this.invoke(leader, request, timeoutMs)).catch(
      (cause: unknown) => {
        this.invalidateLeader(leader);
        throw new HaError('HA_CONTROLLER', textOf(cause), { cause });
      },
    );
    if (response.code === ResponseCode.CONTROLLER_NOT_LEADER) {
      this.invalidateLeader(leader);
      throw new HaError('HA_CONTROLLER', `${leader} is not the leader`);
    }
    this.suspect = undefined;
    return response;
  }

  /** A leader whose machine has failed closes no connection, and waiting for the timeout would prolong a failover. */
  private unlessReplaced(leader: string, response: Promise<RemotingCommand>): Promise<RemotingCommand> {
    return new Promise((resolve, reject) => {
      const cancel = this.host.timers.every(SUCCESSOR_POLL_MS, () => {
        for (const address of this.addresses.filter((one) => one !== leader)) void ask(address).catch(() => {});
      });
      const ask = async (address: string): Promise<void> => {
        const { isLeader } = await this.metadataOf(address);
        if (!isLeader) return;
        if (this.leaderAddress === leader) this.setLeader(address);
        cancel();
        reject(new HaError('HA_CONTROLLER', `${address} has replaced the leader ${leader}`));
      };
      response.finally(cancel).then(resolve, reject);
    });
  }

  private noLeaderMessage(): string {
    return `none of the controllers ${this.known.candidates.join(';')} names a leader`;
  }

  /** Sends a one-way heartbeat to every controller, at most one in flight to each (`heartbeat-blocked`). */
  heartbeat(request: OutgoingRequest): void {
    for (const address of this.heartbeatTargets()) {
      if (this.heartbeatsInFlight.has(address)) continue;
      this.heartbeatsInFlight.add(address);
      this.remoting
        .oneway(address, request)
        .catch(() => {})
        .finally(() => this.heartbeatsInFlight.delete(address));
    }
  }

  /** The next request reconnects. @param last sent first on each open connection */
  closeConnections(last?: OutgoingRequest): void {
    for (const address of this.allAddresses()) this.remoting.closeAddress(address, last);
  }

  private allAddresses(): Set<string> {
    return new Set([...this.heartbeatTargets(), ...this.known.candidates]);
  }

  private heartbeatTargets(): readonly string[] {
    const { addresses, lastLeader } = this;
    return lastLeader === undefined || addresses.includes(lastLeader) ? addresses : [...addresses, lastLeader];
  }

  /**
   * Queries all controllers. Returns the first that reports itself as leader, else the leader that followers report.
   */
  findLeader(): Promise<string | undefined> {
    if (this.options.fetchControllerAddrByDnsLookup === true) void this.resolveName();
    this.finding ??= this.queryAll().finally(() => {
      this.finding = undefined;
    });
    return this.finding;
  }

  /** In the background, so that a DNS outage cannot delay a failover. A failure keeps the previous addresses. */
  private async resolveName(): Promise<void> {
    if (this.isResolving) return;
    this.isResolving = true;
    const { known } = this;
    known.resolved = await resolveServers(this.host.network, known.configured[0] ?? '').catch(() => known.resolved);
    this.isResolving = false;
  }

  private queryAll(): Promise<string | undefined> {
    const { known } = this;
    return new Promise((resolve) => {
      let named: string | undefined;
      let sharedLeader: string | undefined;
      let isFinished = false;
      const queried = new Set<string>();
      const pending = new Set<string>();

      const finish = (): void => {
        if (isFinished) return;
        isFinished = true;
        cancel();
        if (this.leaderAddress === undefined) {
          if (sharedLeader !== undefined) known.needsSharedAddress = true;
          this.setLeader(sharedLeader ?? named);
        }
        resolve(this.leaderAddress);
      };
      const cancel = this.host.timers.after(FIND_TIMEOUT_MS, finish);

      const query = async (address: string): Promise<void> => {
        const { isLeader, controllerLeaderAddress: leader, peers } = await this.metadataOf(address);
        known.learn(peers);
        if (!isFinished) queryCandidates();

        if (known.isShared(address)) {
          if (isLeader) sharedLeader = address;
          else this.rebalance(address);
        } else if (isLeader) {
          known.needsSharedAddress = false;
          this.setLeader(address);
          finish();
        } else if (leader && leader !== this.suspect) {
          named = leader;
        } else if (leader && !queried.has(leader)) {
          void this.recheckSuspect(leader);
        }
      };

      const isAwaited = (address: string): boolean =>
        !known.needsSharedAddress || (sharedLeader === undefined && known.isShared(address));
      const queryCandidates = (): void => {
        for (const address of known.candidates.filter((one) => !queried.has(one))) {
          queried.add(address);
          pending.add(address);
          void query(address)
            // Closing the connection to a slow leader would report this broker as dead.
            .catch(() => known.isShared(address) && address !== this.lastLeader && this.rebalance(address))
            .finally(() => {
              pending.delete(address);
              if (![...pending].some(isAwaited)) finish();
            });
        }
      };

      queryCandidates();
      if (pending.size === 0) finish();
    });
  }

  /** Disconnects from a shared address that did not lead to the leader; the next connection may. */
  private rebalance(address: string): void {
    this.invalidateLeader(address);
    if (this.lastLeader === address) this.lastLeader = undefined;
    if (this.leaderAddress === undefined) this.remoting.closeAddress(address);
  }

  /** A leader that is missing from `controllerAddr` is never queried, so it would remain suspect forever. */
  private async recheckSuspect(address: string): Promise<void> {
    const metadata = await this.metadataOf(address).catch(() => undefined);
    if (metadata?.isLeader === true && this.suspect === address) this.suspect = undefined;
  }

  private async metadataOf(address: string) {
    const type = Requests.ControllerGetMetadataInfo;
    return type.response.header.of(await this.invoke(address, type.request({}), FIND_TIMEOUT_MS));
  }

  private setLeader(address: string | undefined): void {
    this.leaderAddress = address;
    this.lastLeader = address ?? this.lastLeader;
  }

  private async invoke(address: string, request: OutgoingRequest, timeoutMs: number): Promise<RemotingCommand> {
    const now = this.host.clock.monotonicMs();
    const pendingSince = this.pendingSinceMs.get(address);
    if (pendingSince === undefined) {
      this.pendingSinceMs.set(address, now);
    } else if (now - pendingSince > this.options.silenceMs) {
      this.pendingSinceMs.set(address, now);
      this.remoting.closeAddress(address, this.options.reconnectNotice?.());
    }
    const response = await this.remoting.invoke(address, request, timeoutMs);
    this.pendingSinceMs.delete(address);
    return response;
  }

  private invalidateLeader(leader: string): void {
    if (this.leaderAddress !== leader) return;
    this.leaderAddress = undefined;
    this.suspect = leader;
  }
}
