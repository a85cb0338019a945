import {
  HostError,
  type Connection,
  type Listener,
  type Network,
  type ConnectAddress,
  type ListenAddress,
} from '@batonmq/host';
import { isHostName, type TimeShares } from '@batonmq/host/internals';
import type { SimProcess } from '../process';
import { simTimeShares } from '../time-shares';
import { ConnectAttempt } from './connect-attempt';
import type { Endpoint, Wire } from './wire';

/** The network state of a machine. */
export interface NetworkNode extends Endpoint {
  readonly address: string;
  readonly ports: Map<number, SimListener>;
  nextPort: number;
}

export interface SimListener {
  readonly port: number;
  readonly onlyLocal: boolean;
  readonly tls: boolean;
  readonly process: SimProcess;
  readonly accept: (connection: Connection) => void;
}

const FIRST_EPHEMERAL_PORT = 32768;

export class SimNetwork implements Network {
  hasAccessControl = false;
  timeShares: TimeShares | undefined;

  constructor(
    private readonly wire: Wire,
    readonly own: NetworkNode,
    readonly process: SimProcess,
    /** Machine milliseconds per virtual millisecond; applies clock drift to timeouts. */
    readonly rate: number,
    private readonly find: (host: string) => NetworkNode | undefined,
    private readonly recordsOf: (name: string) => readonly string[],
  ) {}

  listen(address: ListenAddress, onConnection: (connection: Connection) => void): Promise<Listener> {
    const { host } = address;
    const { ports } = this.own;
    return this.promise((resolve, reject) => {
      if (address.port !== 0 && ports.has(address.port)) {
        const text = `cannot listen on ${host}:${address.port}: the port is already in use`;
        return reject(
          new HostError('ADDRESS_IN_USE', text, {
            hint: 'stop the process that uses the port, or configure another port',
          }),
        );
      }

      const port = address.port === 0 ? this.freePort() : address.port;
      const listener: SimListener = {
        port,
        onlyLocal: host === '127.0.0.1' || host === 'localhost',
        tls: typeof address.tls === 'object',
        process: this.process,
        accept: onConnection,
      };

      const release = (): void => {
        if (ports.get(port) === listener) ports.delete(port);
      };
      ports.set(port, listener);
      const resource = { processDied: release };
      this.process.resources.add(resource);

      const close = (): Promise<void> =>
        this.promise((done) => {
          release();
          this.process.resources.delete(resource);
          done();
        });
      resolve({ host: listener.onlyLocal ? '127.0.0.1' : host, port, close });
    });
  }

  connect(address: ConnectAddress): Promise<Connection> {
    return this.promise((resolve, reject) => {
      const target = isOwnName(address.host) ? this.own : this.find(address.host);
      if (target === undefined && isHostName(address.host)) {
        const text = `cannot connect to ${address.host}:${address.port}: unknown host name`;
        return reject(new HostError('CONNECT_FAILED', text));
      }
      new ConnectAttempt(this.wire, this, target, address, resolve, reject).start();
    });
  }

  resolve(name: string): Promise<string[]> {
    return this.promise((resolve, reject) => {
      const records = name === 'localhost' ? ['127.0.0.1'] : this.recordsOf(name);
      if (records.length > 0) resolve([...records]);
      else reject(new HostError('NETWORK', `cannot resolve ${name}: unknown host name`));
    });
  }

  /** Starts the turns. There is no connection limit, so the users of connections are not needed. */
  enableAccessControl(): void {
    const { wire, process } = this;
    this.hasAccessControl = true;
    this.timeShares ??= simTimeShares(
      wire.loop,
      process,
      wire.prng.split(`turns ${process.machineName} ${process.pid}`),
    );
  }

  freePort(): number {
    const { own } = this;
    do {
      own.nextPort = own.nextPort >= 65535 ? FIRST_EPHEMERAL_PORT : own.nextPort + 1;
    } while (own.ports.has(own.nextPort));
    return own.nextPort;
  }

  /** A promise that settles in an event of this process, and so never after it has exited. */
  private promise<T>(run: (resolve: (value: T) => void, reject: (error: Error) => void) => void): Promise<T> {
    return new Promise((resolve, reject) => {
      if (!this.process.alive) return;
      run(
        (value) => void this.wire.loop.after(0, this.process, () => resolve(value)),
        (error) => void this.wire.loop.after(0, this.process, () => reject(error)),
      );
    });
  }
}

function isOwnName(host: string): boolean {
  return host === '127.0.0.1' || host === 'localhost' || host === '::1';
}
