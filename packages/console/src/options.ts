import type { AdminOptions } from '@batonmq/admin';
import type { Logger } from '@batonmq/host';

/** The default HTTP port. */
export const CONSOLE_PORT = 8088;

/** How the console reaches the cluster. */
export type ClusterAccess = Pick<AdminOptions, 'nameServers' | 'controllers' | 'cluster' | 'credentials' | 'tls'>;

/** Options of `startConsole`. */
export interface ConsoleOptions extends ClusterAccess {
  /** Default `127.0.0.1`. An address other than loopback needs `login`. */
  readonly host?: string | undefined;
  /** Default 8088; 0 for a free port. */
  readonly port?: number | undefined;
  /** Users log in with their cluster account, and their requests are signed with it. Excludes `credentials`. */
  readonly login?: boolean | undefined;
  /**
   * `host:port` of the remoting port of each proxy to show. Proxies register nowhere, so the console cannot find them.
   */
  readonly proxies?: readonly string[] | undefined;
  /** Rejects every change, for all users. */
  readonly readOnly?: boolean | undefined;
  /** Host names under which browsers reach the console, besides `localhost`. Needs `login`. */
  readonly allowedHosts?: readonly string[] | undefined;
  /** Serves HTTPS with this certificate chain and private key, in PEM format. */
  readonly https?: { readonly cert: string | Buffer; readonly key: string | Buffer } | undefined;
  /** Receives logins, changes and unexpected errors. Default: none. */
  readonly log?: Logger | undefined;
}
