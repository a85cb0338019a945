import * as net from 'node:net';
import { HostError, codeOf, errorFields, textOf, type Logger } from '@batonmq/host';
import { listenHost } from '@batonmq/host/internals';

/** The listen addresses that a supervisor holds for a program. */
export interface SupervisedAddresses {
  readonly host: string;
  readonly ports: readonly number[];
}

/** Listening sockets whose connections are accepted paused, so that another process can read them from the start. */
export class Listeners {
  private readonly servers: net.Server[] = [];

  constructor(
    private readonly log: Logger,
    private readonly addresses: SupervisedAddresses,
    private readonly accept: (port: number, socket: net.Socket) => void,
  ) {}

  /** @throws HostError ADDRESS_IN_USE, NETWORK */
  async open(): Promise<void> {
    for (const port of this.addresses.ports) await this.listen(port);
  }

  close(): void {
    for (const server of this.servers) server.close();
  }

  private listen(port: number): Promise<void> {
    const { host } = this.addresses;
    const server = net.createServer({ pauseOnConnect: true, allowHalfOpen: true, noDelay: true }, (socket) =>
      this.accept(port, socket),
    );
    this.servers.push(server);
    return new Promise((resolve, reject) => {
      server.once('error', (cause) => {
        const inUse = codeOf(cause) === 'EADDRINUSE';
        const text = inUse ? 'the port is already in use' : textOf(cause);
        const hint = inUse ? 'stop the process that uses the port, or configure another port' : undefined;
        reject(
          new HostError(inUse ? 'ADDRESS_IN_USE' : 'NETWORK', `cannot listen on ${host}:${port}: ${text}`, {
            hint,
            cause,
          }),
        );
      });
      server.listen({ host: listenHost(host), port, backlog: 1024 }, () => {
        server.on('error', (error) => this.log.warn({ port, ...errorFields(error) }, 'listener error'));
        resolve();
      });
    });
  }
}
