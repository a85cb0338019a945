import { HostError, type Connection, type ConnectAddress } from '@batonmq/host';
import type { SimEvent } from '../loop/event-queue';
import { SimConnection } from './connection';
import type { NetworkNode, SimListener, SimNetwork } from './network';
import { Pipe } from './pipe';
import type { Wire } from './wire';

/** Initial SYN retransmission timeout; doubles on each retry, as on Linux. */
const FIRST_RETRY_MS = 1000;

/** A TCP handshake: SYN, SYN-ACK, and a final packet on which the server accepts. */
export class ConnectAttempt {
  private settled = false;
  private deadline: SimEvent | undefined;
  private retryMs = FIRST_RETRY_MS;

  constructor(
    private readonly wire: Wire,
    private readonly network: SimNetwork,
    private readonly target: NetworkNode | undefined,
    private readonly address: ConnectAddress,
    private readonly resolve: (connection: Connection) => void,
    private readonly reject: (error: Error) => void,
  ) {}

  start(): void {
    const { timeoutMs } = this.address;
    const { process, rate } = this.network;
    this.deadline = this.wire.loop.after(Math.max(timeoutMs, 1) / rate, process, () =>
      this.fail('CONNECT_TIMEOUT', `timed out after ${timeoutMs} ms`),
    );
    this.sendSyn();
  }

  private sendSyn(): void {
    const { target } = this;
    const { own } = this.network;
    if (target === undefined) return;
    this.then(this.wire.delay(own, target), () => {
      if (this.wire.isBlocked(own, target) || this.wire.isPortClosed(target, this.address.port)) return this.retrySyn();
      const listener = target.ports.get(this.address.port);
      const isOpen = listener !== undefined && (!listener.onlyLocal || own === target);
      this.then(this.wire.delay(target, own), () => {
        if (this.wire.isBlocked(target, own)) return this.retrySyn();
        if (!isOpen) return this.fail('CONNECT_FAILED', 'connection refused');
        if (typeof this.address.tls === 'object' && !listener.tls) {
          return this.fail('CONNECT_FAILED', 'the other end has no TLS');
        }
        this.establish(target, listener);
      });
    });
  }

  private retrySyn(): void {
    this.then(this.retryMs, () => this.sendSyn());
    this.retryMs *= 2;
  }

  private then(delayMs: number, task: () => void): void {
    this.wire.loop.after(delayMs, undefined, () => {
      if (!this.settled && this.network.process.alive) task();
    });
  }

  private establish(target: NetworkNode, listener: SimListener): void {
    const { own, process } = this.network;
    const there = new Pipe(this.wire, own, target, listener.port);
    const back = new Pipe(this.wire, target, own);
    const isLocal = own === target && this.address.host !== own.address && this.address.host !== own.name;
    const local = `${isLocal ? '127.0.0.1' : own.address}:${this.network.freePort()}`;
    const remote = `${isLocal ? '127.0.0.1' : target.address}:${listener.port}`;
    there.send(() => {
      const stillOpen = listener.process.alive && target.ports.get(listener.port) === listener;
      if (!stillOpen || listener.tls !== (typeof this.address.tls === 'object')) {
        there.target = { arrived: () => {}, finished: () => {}, reset: () => {} };
        return back.send('reset');
      }
      const accepted = new SimConnection(this.wire, listener.process, there, back, remote, local);
      this.acceptInTurn(listener, accepted, 0);
    });
    const reusesReadBuffer = this.address.readBufferBytes !== undefined;
    const connection = new SimConnection(this.wire, process, back, there, local, remote, reusesReadBuffer);
    this.settle();
    this.resolve(connection);
  }

  private acceptInTurn(listener: SimListener, connection: SimConnection, delayMs: number): void {
    const { loop } = this.wire;
    const { accepts } = listener.process;
    loop.after(delayMs, listener.process, () => {
      if (loop.now() < accepts.nextMs) return this.acceptInTurn(listener, connection, accepts.nextMs - loop.now());
      accepts.nextMs = loop.now() + accepts.intervalMs;
      accept(listener, connection);
    });
  }

  private fail(code: 'CONNECT_FAILED' | 'CONNECT_TIMEOUT', text: string): void {
    if (this.settled) return;
    this.settle();
    this.reject(new HostError(code, `cannot connect to ${this.address.host}:${this.address.port}: ${text}`));
  }

  private settle(): void {
    this.settled = true;
    if (this.deadline !== undefined) this.wire.loop.cancel(this.deadline);
  }
}

/** As on the real host, an accept callback that throws closes only its connection. */
function accept(listener: SimListener, connection: SimConnection): void {
  try {
    listener.accept(connection);
  } catch (error) {
    connection.destroy(error instanceof Error ? error : new Error(String(error)));
  }
}
