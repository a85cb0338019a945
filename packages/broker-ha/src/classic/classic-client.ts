import { codeOf, errorFields, parseAddress, type Cancel, type Connection, type Host } from '@batonmq/host';
import { Backoff, InterruptibleSleep } from '@batonmq/host/internals';
import { HaError } from '../errors';
import type { ReplicaLog } from '../replica-log';
import { appendBacklog } from '../replication/append-backlog';
import { connectToMaster } from '../replication/connect-to-master';
import { OncePerMinute } from '../replication/once-per-minute';
import type { LinkSecurity } from '../replication/plaintext-policy';
import { Rate } from '../replication/rate';
import { ClassicPacketReader, encodeClassicReport } from './packets';

/** The default `haTransferBatchSize`. */
const FULL_PACKET_BYTES = 32 << 10;

export interface ClassicClientOptions {
  readonly haSendHeartbeatInterval: number;
  readonly haHousekeepingInterval: number;
}

/** Slave side of classic replication: fetches from the local log end and reports the written offset once per tick. */
export class ClassicClient {
  /** HA address of the master; empty: not known yet. */
  address = '';
  transferring = false;
  lastReadMs = 0;
  lastWriteMs = 0;
  readonly rate: Rate;
  private stopped = false;
  private running: Promise<void> = Promise.resolve();
  private connection: Connection | undefined;
  private readonly pause: InterruptibleSleep;
  private readonly backoff: Backoff;
  private readonly logLimiter: OncePerMinute;

  constructor(
    private readonly host: Pick<Host, 'network' | 'clock' | 'timers' | 'random' | 'log'>,
    private readonly options: ClassicClientOptions,
    private readonly log: ReplicaLog,
    private readonly securityFor: (haAddress: string) => Promise<LinkSecurity>,
    private readonly startsOver: (haAddress: string) => Promise<boolean>,
  ) {
    this.rate = new Rate(host.clock);
    this.pause = new InterruptibleSleep(host.timers);
    this.backoff = new Backoff({ min: 50, max: 1000 }, host.random);
    this.logLimiter = new OncePerMinute(host.clock);
  }

  start(): void {
    this.running = this.run();
  }

  /** Resolves once the client no longer modifies the log. */
  async stop(): Promise<void> {
    this.stopped = true;
    this.connection?.destroy();
    this.pause.wake();
    await this.running;
  }

  /** Closes the current connection if the address changes. */
  setAddress(address: string): void {
    if (address === this.address) return;
    this.address = address;
    this.connection?.destroy();
    this.backoff.reset();
    this.pause.wake();
  }

  private async run(): Promise<void> {
    while (!this.stopped) {
      try {
        await this.session();
      } catch (error) {
        const { hint } = error as { hint?: string };
        if (this.logLimiter.due(codeOf(error) ?? 'other')) {
          this.host.log.warn(
            { ha: this.address, ...errorFields(error), hint },
            'failed to replicate from the master; retrying',
          );
        }
      }
      this.transferring = false;
      if (!this.stopped) await this.pause.wait(this.backoff.next());
    }
  }

  private async session(): Promise<void> {
    const { address } = this;
    const target = parseAddress(address);
    if (target === undefined) {
      throw new HaError('HA_NO_ADDRESS', 'the HA address of the master is not known', {
        hint: 'wait for the master to register with a name server, or set haMasterAddress',
      });
    }
    if (await this.startsOver(address)) return;
    await this.log.truncateIncompleteTail();
    const security = await this.securityFor(address);
    const connection = await connectToMaster(this.host.network, target, security);
    if (this.stopped || address !== this.address) return connection.destroy();
    this.connection = connection;
    const reason = await this.follow(connection);
    this.connection = undefined;
    if (reason !== undefined) throw reason;
  }

  /** @returns why the connection ended */
  private follow(connection: Connection): Promise<Error | undefined> {
    const { host, log, options } = this;
    let reported = -1;
    const report = (written: number): void => {
      reported = written;
      this.lastWriteMs = host.clock.monotonicMs();
      connection.write(encodeClassicReport(written));
    };

    // This protocol does not say where the master's log ends, but a packet is short only there and at a file's end.
    let isCatchingUp = true;
    const reader = new ClassicPacketReader({
      packet: (offset, bodyBytes) => {
        this.check(offset);
        const endsFile = bodyBytes > 0 && (offset + bodyBytes) % log.fileSize === 0;
        isCatchingUp &&= bodyBytes >= FULL_PACKET_BYTES || endsFile;
      },
      body: (offset, bytes) => {
        if (isCatchingUp) appendBacklog(log, connection, offset, bytes);
        else log.append(offset, bytes);
        this.rate.add(bytes.length);
      },
    });

    const cancels: Cancel[] = [];
    return new Promise((resolve) => {
      connection.receive({
        data: (bytes) => {
          this.lastReadMs = host.clock.monotonicMs();
          this.begin();
          host.network.timeShares?.requestTick();
          reader.push(bytes);
        },
        close: (reason) => {
          reader.stop();
          for (const cancel of cancels) cancel();
          resolve(reason);
        },
      });

      this.lastReadMs = host.clock.monotonicMs();
      const period = Math.max(10, Math.min(options.haSendHeartbeatInterval, options.haHousekeepingInterval) / 4);
      cancels.push(
        log.onAppended((written) => written > reported && report(written)),
        host.timers.every(period, () => {
          const now = host.clock.monotonicMs();
          if (now - this.lastReadMs > options.haHousekeepingInterval) {
            connection.destroy(new HaError('HA_PROTOCOL', 'timed out waiting for data from the master'));
          } else if (now - this.lastWriteMs > options.haSendHeartbeatInterval / 2) {
            report(Math.max(reported, 0));
          }
        }),
      );
      report(log.maxOffset());
    });
  }

  private begin(): void {
    if (this.transferring) return;
    this.transferring = true;
    this.backoff.reset();
    this.host.log.info({ ha: this.address, from: this.log.maxOffset() }, 'following the master');
  }

  private check(offset: number): void {
    const end = this.log.maxOffset();
    if (this.log.minOffset() < 0 || offset === end) return;
    throw new HaError('HA_PROTOCOL', `the master sends from ${offset}, the local log ends at ${end}`);
  }
}
