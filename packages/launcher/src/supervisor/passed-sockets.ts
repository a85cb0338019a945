import type { ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import type { SupervisorMessage } from './supervised';

/**
 * Delay before the connections of a dead child are reset. After a normal close, Java clients before 5.0 wait for their
 * requests to time out. After a reset they retry immediately, but only if no thread is writing to the connection.
 */
const RESET_AFTER_MS = 100;

/** The sockets passed to one child process. The supervisor keeps its copies open until the child closes them. */
export class SupervisedConnections {
  /** Sockets that the child has not yet confirmed. */
  private readonly unconfirmed = new Map<number, { readonly port: number; readonly socket: Socket }>();
  private readonly taken = new Map<number, Socket>();
  private lastId = 0;

  /** @param alwaysResets connections end with a reset even if both processes die */
  constructor(
    private readonly child: ChildProcess,
    private readonly alwaysResets: boolean,
  ) {}

  /** Number of open connections. */
  get size(): number {
    return this.unconfirmed.size + this.taken.size;
  }

  give(port: number, socket: Socket): void {
    const id = ++this.lastId;
    this.unconfirmed.set(id, { port, socket });
    this.send({ port, id }, socket);
  }

  onMessage({ took, closed }: SupervisorMessage): void {
    const socket = took === undefined ? undefined : this.unconfirmed.get(took)?.socket;
    if (took !== undefined && socket !== undefined) {
      this.unconfirmed.delete(took);
      this.taken.set(took, socket);
      // The child uses this second copy to make the connection reset if both processes die.
      if (this.alwaysResets) this.send({}, socket);
    }
    if (closed === undefined) return;
    this.taken.get(closed)?.destroy();
    this.taken.delete(closed);
  }

  /**
   * Called when the child has exited.
   * @param giveBack receives the sockets that the child never got; none of their data has been read
   */
  onChildExit(giveBack: (port: number, socket: Socket) => void): void {
    const end = (): void => {
      for (const { port, socket } of this.unconfirmed.values()) giveBack(port, socket);
      for (const socket of this.taken.values()) socket.resetAndDestroy();
    };
    // `disconnect` never fires while a socket is in transit. setImmediate lets pending IPC messages be handled first.
    setTimeout(() => setImmediate(end), RESET_AFTER_MS);
  }

  private send(message: SupervisorMessage, socket: Socket): void {
    this.child.send(message, socket, { keepOpen: true }, () => {});
  }
}
