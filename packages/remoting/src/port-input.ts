import { parseAddress } from '@batonmq/host';
import { RequestCode } from './request-code';

/** Which input of a port counts. @internal */
export interface InputFilter {
  readonly includesThisMachine: boolean;
  /** Replicas and monitors poll on connections that outlast a firewall against new ones. */
  readonly includesPolls: boolean;
}

/** The times are monotonic; see `RemotingPeer`. */
interface Input {
  readonly lastFrameMs: number;
  readonly lastUseMs: number;
}

interface Source extends Input {
  readonly local: string;
  readonly remote: string;
}

/** Any other request may be a poll of a replica, a controller, a name server or a monitor. */
const USES: ReadonlySet<number> = new Set([
  RequestCode.SEND_MESSAGE,
  RequestCode.SEND_MESSAGE_V2,
  RequestCode.SEND_BATCH_MESSAGE,
  RequestCode.PULL_MESSAGE,
  RequestCode.LITE_PULL_MESSAGE,
  RequestCode.POP_MESSAGE,
  RequestCode.POP_LITE_MESSAGE,
  RequestCode.NOTIFICATION,
  RequestCode.NOTIFY_BROKER_ROLE_CHANGED,
]);

/** Whether a request shows that clients are served, or that a new role has reached the broker. */
export const isUse = (code: number): boolean => USES.has(code);

const NO_INPUT: Input = { lastFrameMs: -Infinity, lastUseMs: -Infinity };

const isFromThisMachine = ({ local, remote }: Source): boolean =>
  parseAddress(local)?.host === parseAddress(remote)?.host;

const later = (a: Input, b: Input): Input => ({
  lastFrameMs: Math.max(a.lastFrameMs, b.lastFrameMs),
  lastUseMs: Math.max(a.lastUseMs, b.lastUseMs),
});

/** Knows when a server's port last had input. A connection that sends nothing, such as a health check, has none. */
export class PortInput {
  private readonly ofClosed = { local: NO_INPUT, remote: NO_INPUT };

  noteClosed(connection: Source): void {
    const origin = isFromThisMachine(connection) ? 'local' : 'remote';
    this.ofClosed[origin] = later(this.ofClosed[origin], connection);
  }

  hasAnySince(
    sinceMs: number,
    open: IteratorObject<Source>,
    { includesThisMachine, includesPolls }: InputFilter,
  ): boolean {
    const isRecent = (input: Input): boolean => (includesPolls ? input.lastFrameMs : input.lastUseMs) >= sinceMs;
    if (isRecent(this.ofClosed.remote) || (includesThisMachine && isRecent(this.ofClosed.local))) return true;
    return open.some((connection) => isRecent(connection) && (includesThisMachine || !isFromThisMachine(connection)));
  }
}
