import {
  codeOf,
  errorFields,
  parseAddress,
  type Cancel,
  type Host,
  type Lifecycle,
  type Listener,
  type Scope,
} from '@batonmq/host';
import { identifyNode } from '@batonmq/host/internals';
import type { EpochFile } from '../epochs/epoch-file';
import { HaError } from '../errors';
import type { HaOptions } from '../options';
import type { ReplicaLog } from '../replica-log';
import { LinkAuthenticator } from './link-authenticator';
import { OncePerMinute } from './once-per-minute';
import { SlaveLink, type LinkContext } from './slave-link';
import type { ProbeResult } from './replica-probe';

/** Receives slave connection events on behalf of the `SyncStateSet`. */
export interface SlaveListener {
  connected(slaveId: number, link: number, learner: boolean, advertisedEnd: number): void;
  sent(slaveId: number, link: number, sent: number): void;
  reported(slaveId: number, link: number, offset: number): boolean;
  closed(slaveId: number, link: number): void;
  /** Whether sends depend on this slave, which exempts it from flow control. */
  isNeeded(slaveId: number): boolean;
}

export interface HaServerOptions extends Pick<
  HaOptions,
  | 'haBindAddress'
  | 'haListenPort'
  | 'haTransferBatchSize'
  | 'haFlowControlEnable'
  | 'maxHaTransferByteInSecond'
  | 'haSendHeartbeatInterval'
  | 'haHousekeepingInterval'
> {
  /** Connections at a time; more are closed. */
  readonly maxLinks?: number;
}

/** How soon slaves without traffic learn a new confirm offset. */
const NOTIFY_DELAY_MS = 20;

/** Listens on the HA port. Serves slaves while this broker is master; otherwise closes new connections. */
export class HaServer implements Lifecycle {
  /** Peers that may use plaintext although TLS is enforced. Set before `start`. */
  plainFrom: (remote: string) => boolean = () => false;
  private readonly links = new Set<SlaveLink>();
  private readonly context: LinkContext;
  private readonly authenticator: LinkAuthenticator;
  private readonly logLimiter: OncePerMinute;
  private listener: Listener | undefined;
  /** Set while this broker is master. */
  private serving: { readonly scope: Scope; readonly watcher: SlaveListener } | undefined;
  private nextLinkId = 1;
  private writtenEnd = 0;
  private resumedAt = Infinity;
  /** Slaves that have already truncated to `resumedAt`. */
  private readonly resumed = new Set<number>();
  private cancelSweep: Cancel = () => {};
  private releaseLog: Cancel | undefined;
  private notifyPending = false;

  constructor(
    private readonly host: Pick<Host, 'network' | 'clock' | 'timers' | 'random' | 'log'>,
    private readonly options: HaServerOptions,
    private readonly log: ReplicaLog,
    private readonly epochs: EpochFile,
    /** Asks the broker registered under an id whether a connection is its own. */
    probe: (id: number, proof: number) => Promise<ProbeResult>,
  ) {
    this.logLimiter = new OncePerMinute(host.clock);
    this.authenticator = new LinkAuthenticator(host, probe, (link) => this.admit(link));
    this.context = this.makeContext();
  }

  trustOnly(isTrusted: (remote: string) => boolean): void {
    this.authenticator.isTrusted = isTrusted;
  }

  /** The port in use. */
  get port(): number {
    return this.listener?.port ?? this.options.haListenPort;
  }

  /** Connections with a verified replica id. */
  get slaves(): SlaveLink[] {
    return [...this.links].filter((link) => link.admitted);
  }

  async start(): Promise<void> {
    const { haBindAddress: host, haListenPort: port } = this.options;
    const address = { host, port, tls: 'host', plainFrom: this.plainFrom, hasReserve: true } as const;
    this.listener = await this.host.network.listen(address, (connection) => {
      if (this.serving === undefined || !this.makeRoom()) {
        connection.destroy();
        return;
      }
      const link = new SlaveLink(this.nextLinkId++, connection, this.context);
      this.links.add(link);
      this.authenticator.opened(link);
      link.open();
    });
    const { haHousekeepingInterval, haSendHeartbeatInterval } = this.options;
    const period = Math.max(10, Math.min(haHousekeepingInterval, haSendHeartbeatInterval) / 4);
    this.cancelSweep = this.host.timers.every(period, () => this.sweep());
    this.releaseLog = this.log.holdForSlaves?.(() =>
      Math.min(...this.slaves.filter((link) => link.transferring).map(({ ack }) => ack)),
    );
  }

  async stop(): Promise<void> {
    this.cancelSweep();
    this.releaseLog?.();
    this.stopServing();
    await this.listener?.close();
  }

  /**
   * Serves slaves until `scope` ends; then all connections close.
   * @param resumedAt the log end at restart, if the master resumes its epoch. Data above it was lost and will be
   * overwritten, so each slave's first handshake advertises this offset.
   */
  serve(scope: Scope, watcher: SlaveListener, written: number, resumedAt: number | undefined): void {
    this.serving = { scope, watcher };
    this.notifyPending = false;
    this.writtenEnd = written;
    this.resumedAt = resumedAt ?? Infinity;
    this.resumed.clear();
    scope.onEnd(() => this.stopServing());
  }

  private stopServing(): void {
    this.serving = undefined;
    this.disconnectSlaves();
  }

  /** Closes all connections. Slaves that still follow this master connect again. */
  disconnectSlaves(): void {
    for (const link of [...this.links]) link.close();
  }

  /** Sends newly written bytes in the current tick. */
  appended(written: number): void {
    this.writtenEnd = written;
    for (const link of this.links) link.pump();
  }

  /** Schedules a heartbeat to idle slaves after the confirm offset or epoch changed. */
  notifySlaves(): void {
    if (this.notifyPending || this.serving === undefined || this.links.size === 0) return;
    this.notifyPending = true;
    this.serving.scope.timers.after(NOTIFY_DELAY_MS, () => {
      this.notifyPending = false;
      for (const link of this.links) link.heartbeatIfChanged();
    });
  }

  /** At the connection limit, closes the oldest unverified connection of the address that has most of them. */
  private makeRoom(): boolean {
    if (this.links.size < (this.options.maxLinks ?? 100)) return true;
    const byAddress = new Map<string | undefined, SlaveLink[]>();
    let most: SlaveLink[] = [];
    for (const link of this.links) {
      if (link.admitted) continue;
      const address = parseAddress(link.remote)?.host;
      const unverified = byAddress.getOrInsert(address, []);
      if (unverified.push(link) > most.length) most = unverified;
    }
    const [oldest] = most;
    if (oldest === undefined) return false;
    // The close is reported later, and further connections of this tick must not replace the same link.
    this.links.delete(oldest);
    this.authenticator.forget(oldest);
    oldest.close();
    return true;
  }

  /** A replica has one connection: older ones with the same id are closed. */
  private admit(link: SlaveLink): void {
    for (const other of this.slaves) if (other.slaveId === link.slaveId) other.close();
    this.serving?.watcher.connected(link.slaveId, link.id, link.learner, link.advertised);
    identifyNode(this.host.network, link.remote);
    link.admit();
  }

  private sweep(): void {
    const now = this.host.clock.monotonicMs();
    for (const link of [...this.links]) {
      const silentMs = now - link.lastReadMs;
      if (silentMs > this.options.haHousekeepingInterval) {
        link.close(
          new HaError('HA_PROTOCOL', `no data received from slave ${link.slaveId} for ${Math.round(silentMs)} ms`),
        );
      } else if (now - link.lastWriteMs > this.options.haSendHeartbeatInterval / 2) {
        link.heartbeat();
      }
    }
  }

  /** Rate limited for unverified connections, so that untrusted peers cannot flood the log. */
  private logClose(link: SlaveLink, reason: Error): void {
    if (!link.admitted && !this.logLimiter.due(codeOf(reason) ?? 'other')) return;
    const { hint } = reason as { hint?: string };
    const fields = { slave: link.slaveId, peer: link.remote, ...errorFields(reason), hint };
    if (codeOf(reason) !== 'HA_LOG_EXPIRED') {
      this.host.log.info(fields, 'a slave connection closed');
    } else if (!link.admitted || this.logLimiter.due(`expired ${link.slaveId}`)) {
      this.host.log.warn(fields, 'a slave is behind the retained log and cannot catch up');
    }
  }

  private makeContext(): LinkContext {
    const { host, log, options } = this;
    return {
      host,
      log,
      batchBytes: Math.max(1, options.haTransferBatchSize),
      flowControl: options,
      isNeeded: (link) => this.serving?.watcher.isNeeded(link.slaveId) === true,
      epochs: () => this.epochs.entries,
      written: () => this.writtenEnd,
      confirmOffset: () => log.confirmOffset(),
      advertisedMaxOffset: (id) => (this.resumed.has(id) ? this.writtenEnd : Math.min(this.writtenEnd, this.resumedAt)),
      unverifiedInput: (link, bytes) => this.authenticator.countInput(link, bytes),
      handshakeReceived: (link) => void this.authenticator.check(link),
      proof: (link, proof) => this.authenticator.proofReceived(link, proof),
      sent: (link, sent) => this.serving?.watcher.sent(link.slaveId, link.id, sent),
      reported: (link, offset) => {
        if (this.serving?.watcher.reported(link.slaveId, link.id, offset) !== true) return false;
        this.resumed.add(link.slaveId);
        return true;
      },
      closed: (link, reason) => {
        if (reason !== undefined) this.logClose(link, reason);
        this.links.delete(link);
        this.authenticator.forget(link);
        if (link.admitted) this.serving?.watcher.closed(link.slaveId, link.id);
      },
    };
  }
}
