import {
  codeOf,
  errorFields,
  type Cancel,
  type Connection,
  type Host,
  type Lifecycle,
  type Listener,
} from '@batonmq/host';
import { identifyNode } from '@batonmq/host/internals';
import { HaError } from '../errors';
import type { ReplicaLog } from '../replica-log';
import type { FlowControlOptions } from '../replication/catch-up-limit';
import { OncePerMinute } from '../replication/once-per-minute';
import { ClassicSlave, type ClassicContext } from './classic-slave';

export interface ClassicServerOptions extends FlowControlOptions {
  readonly haBindAddress: string;
  readonly haListenPort: number;
  readonly haTransferBatchSize: number;
  readonly haSendHeartbeatInterval: number;
  readonly haHousekeepingInterval: number;
}

const MAX_SLAVES = 100;
/** BatonMQ slaves report immediately; Java slaves take up to `haSendHeartbeatInterval`. */
const FIRST_REPORT_TIMEOUT_MS = 10_000;

/** A classic master's HA port. */
export class ClassicServer implements Lifecycle {
  /** Peers that may use plaintext although TLS is enforced. Set before `start`. */
  plainFrom: (remote: string) => boolean = () => false;
  /** Address allowlist for slaves; the classic protocol has no authentication. */
  isTrusted: (remote: string) => boolean = () => true;
  private readonly connections = new Set<ClassicSlave>();
  private readonly context: ClassicContext;
  private readonly logLimiter: OncePerMinute;
  private listener: Listener | undefined;
  private cancelSweep: Cancel = () => {};
  private releaseLog: Cancel | undefined;
  private writtenEnd = 0;

  constructor(
    private readonly host: Pick<Host, 'network' | 'clock' | 'timers' | 'log'>,
    private readonly options: ClassicServerOptions,
    log: ReplicaLog,
    /** Called when a slave acknowledges or disconnects. */
    private readonly changed: () => void,
    /** Whether sends depend on a slave, which exempts it from flow control. */
    isNeeded: (slave: ClassicSlave) => boolean,
  ) {
    this.logLimiter = new OncePerMinute(host.clock);
    this.context = {
      host,
      log,
      batchBytes: Math.max(1, options.haTransferBatchSize),
      flowControl: options,
      isNeeded,
      written: () => this.writtenEnd,
      reported: () => this.changed(),
      closed: (slave, reason) => this.closed(slave, reason),
    };
  }

  get port(): number {
    return this.listener?.port ?? this.options.haListenPort;
  }

  /** Slaves that have reported an offset. */
  get slaves(): ClassicSlave[] {
    return [...this.connections].filter(({ ack }) => ack >= 0);
  }

  async start(): Promise<void> {
    this.writtenEnd = this.context.log.maxOffset();
    const { haBindAddress: host, haListenPort: port } = this.options;
    const address = { host, port, tls: 'host', plainFrom: this.plainFrom, hasReserve: true } as const;
    this.listener = await this.host.network.listen(address, (connection) => {
      if (!this.isTrusted(connection.remote)) return this.reject(connection);
      if (this.connections.size >= MAX_SLAVES) return connection.destroy();
      identifyNode(this.host.network, connection.remote);
      const slave = new ClassicSlave(connection, this.context);
      this.connections.add(slave);
      slave.open();
    });
    const { haHousekeepingInterval, haSendHeartbeatInterval } = this.options;
    const period = Math.max(10, Math.min(haHousekeepingInterval, haSendHeartbeatInterval) / 4);
    this.cancelSweep = this.host.timers.every(period, () => this.sweep());
    this.releaseLog = this.context.log.holdForSlaves?.(() => Math.min(...this.slaves.map(({ ack }) => ack)));
  }

  async stop(): Promise<void> {
    this.cancelSweep();
    this.releaseLog?.();
    for (const slave of [...this.connections]) slave.close();
    await this.listener?.close();
  }

  /** Sends newly written bytes in the current tick. */
  appended(written: number): void {
    this.writtenEnd = written;
    for (const slave of this.connections) slave.pump();
  }

  private reject(connection: Connection): void {
    if (this.logLimiter.due('untrusted')) {
      const hint = 'if it is a slave, add its address to haTrustedAddresses';
      this.host.log.warn(
        { peer: connection.remote, hint },
        'access control is on: rejected an HA connection from an untrusted address',
      );
    }
    connection.destroy();
  }

  private sweep(): void {
    const now = this.host.clock.monotonicMs();
    for (const slave of [...this.connections]) {
      const silentMs = now - slave.lastReadMs;
      const timeoutMs = slave.ack < 0 ? FIRST_REPORT_TIMEOUT_MS : this.options.haHousekeepingInterval;
      if (silentMs > timeoutMs) {
        slave.close(new HaError('HA_PROTOCOL', `no data received from ${slave.remote} for ${Math.round(silentMs)} ms`));
      } else if (now - slave.lastWriteMs > this.options.haSendHeartbeatInterval / 2) {
        slave.heartbeat();
      }
    }
  }

  private closed(slave: ClassicSlave, reason: Error | undefined): void {
    this.connections.delete(slave);
    if (reason !== undefined && this.logLimiter.due(codeOf(reason) ?? 'other')) {
      const { hint } = reason as { hint?: string };
      this.host.log.warn({ peer: slave.remote, ...errorFields(reason), hint }, 'a slave connection closed');
    }
    this.changed();
  }
}
