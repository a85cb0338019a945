import type { ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import type { Logger } from '@batonmq/host';
import { HEARTBEAT_MS, type SupervisorMessage } from './supervised';

/**
 * Delay before the connections of a dead child are reset. After a normal close, Java clients before 5.0 wait for their
 * requests to time out. After a reset they retry immediately, but only if no thread is writing to the connection.
 */
const RESET_AFTER_MS = 100;

/** The supervisor's copy of a connection. */
interface Passed {
  readonly id: number;
  readonly port: number;
  readonly socket: Socket;
  /** Copies that are not yet written to the IPC channel. */
  sending: number;
  isClosedByChild: boolean;
}

/** The sockets passed to one child process. The supervisor keeps its copies open until the child closes them. */
export class SupervisedConnections {
  /** Sockets that the child has not yet confirmed, in the order of their ids. */
  private readonly unconfirmed = new Map<number, Passed>();
  private readonly taken = new Map<number, Passed>();
  private lastId = 0;
  private hasExited = false;

  /** @param alwaysResets connections end with a reset even if both processes die */
  constructor(
    private readonly log: Logger,
    private readonly child: ChildProcess,
    private readonly alwaysResets: boolean,
  ) {}

  /** Number of open connections. */
  get size(): number {
    return this.unconfirmed.size + this.taken.size;
  }

  give(port: number, socket: Socket): void {
    const id = ++this.lastId;
    const passed = { id, port, socket, sending: 0, isClosedByChild: false };
    this.unconfirmed.set(id, passed);
    this.send({ port, id }, passed);
  }

  /** Sends heartbeats until the child exits. Each waits for the previous one, so that a stuck queue does not grow. */
  startHeartbeats(): void {
    if (this.hasExited) return;
    const message: SupervisorMessage = { heartbeat: this.lastId };
    this.child.send(message, () => setTimeout(() => this.startHeartbeats(), HEARTBEAT_MS).unref());
  }

  onMessage({ took, closed, heartbeat }: SupervisorMessage): void {
    if (took !== undefined) this.onTaken(took);
    if (closed !== undefined) this.onClosed(closed);
    if (heartbeat !== undefined) this.resetLost(heartbeat);
  }

  /**
   * Called when the child has exited.
   * @param giveBack receives the sockets that the child never got; none of their data has been read
   */
  onChildExit(giveBack: (port: number, socket: Socket) => void): void {
    this.hasExited = true;
    const end = (): void => {
      for (const { port, socket } of this.unconfirmed.values()) giveBack(port, socket);
      for (const { socket } of this.taken.values()) socket.resetAndDestroy();
    };
    // `disconnect` never fires while a socket is in transit. setImmediate lets pending IPC messages be handled first.
    setTimeout(() => setImmediate(end), RESET_AFTER_MS);
  }

  private onTaken(id: number): void {
    const passed = this.unconfirmed.get(id);
    if (passed === undefined) return;
    this.unconfirmed.delete(id);
    this.taken.set(id, passed);
    // The child uses this second copy to make the connection reset if both processes die.
    if (this.alwaysResets) this.send({}, passed);
  }

  private onClosed(id: number): void {
    const passed = this.taken.get(id);
    if (passed === undefined) return;
    passed.isClosedByChild = true;
    this.releaseIfDone(passed);
  }

  /** Node.js silently drops a socket for which the child has no descriptor. Its client would wait for ever. */
  private resetLost(upToId: number): void {
    const lost = [...this.unconfirmed.values()].filter(({ id }) => id <= upToId);
    if (lost.length === 0) return;
    for (const { id, socket } of lost) {
      this.unconfirmed.delete(id);
      socket.resetAndDestroy();
    }
    const hint = 'it has probably run out of file descriptors; raise the limit on open files';
    this.log.error({ connections: lost.length, hint }, 'new connections did not reach the child process');
  }

  private send(message: SupervisorMessage, passed: Passed): void {
    passed.sending += 1;
    this.child.send(message, passed.socket, { keepOpen: true }, () => {
      passed.sending -= 1;
      this.releaseIfDone(passed);
    });
  }

  /**
   * If the channel's pipe is full, a write is deferred, and fails if its socket has been closed by then. Node.js would
   * then wait for ever for the child's acknowledgement, and pass no further socket.
   */
  private releaseIfDone({ id, socket, sending, isClosedByChild }: Passed): void {
    if (!isClosedByChild || sending > 0) return;
    socket.destroy();
    this.taken.delete(id);
  }
}
