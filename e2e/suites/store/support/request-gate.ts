import { once } from 'node:events';
import { createServer, request as send, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';

/**
 * An HTTP relay on loopback that stops at a chosen request, so that a test can kill a process at exactly that point.
 */
export class RequestGate {
  private readonly server: Server;
  private gate: { readonly pattern: RegExp; readonly reached: (line: string) => void } | undefined;
  private held: (() => void)[] | undefined;

  constructor(target: string) {
    const { hostname, port } = new URL(target);
    this.server = createServer((request, response) => {
      const { method, url: path, headers } = request;
      const relay = (): void => {
        const relayed = send({ hostname, port, method, path, headers, agent: false }, (reply) => {
          reply.on('error', () => response.destroy());
          reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers));
        });
        relayed.on('error', () => response.destroy());
        response.on('close', () => relayed.destroy());
        request.pipe(relayed);
      };
      if (this.gate?.pattern.test(`${method} ${path}`) === true) {
        this.gate.reached(`${method} ${path}`);
        this.gate = undefined;
        this.held = [];
      }
      if (this.held === undefined) relay();
      else this.held.push(relay);
    });
  }

  /** @returns its URL */
  async listen(): Promise<string> {
    await once(this.server.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** Holds all requests from the next one whose `METHOD /path` matches. @returns that line */
  closeAt(pattern: RegExp): Promise<string> {
    return new Promise((reached) => {
      this.gate = { pattern, reached };
    });
  }

  open(): void {
    for (const relay of this.held ?? []) relay();
    this.held = undefined;
  }

  stop(): void {
    this.server.close();
    this.server.closeAllConnections();
  }
}
