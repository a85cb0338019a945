import { Socket } from 'node:net';
import { errorFields } from '@batonmq/host';
import { PassedSockets } from '@batonmq/host/internals';

/** Environment variable in which the supervisor tells its child the ports that it holds. */
export const SUPERVISED_PORTS = 'BATONMQ_SUPERVISED_PORTS';
/** Environment variable with the name that distinguishes a child from its siblings. */
export const INSTANCE = 'BATONMQ_INSTANCE';

/** Interval of the supervisor's heartbeats. */
export const HEARTBEAT_MS = 1000;

/** An IPC message between supervisor and child. */
export interface SupervisorMessage {
  /** The child accepts connections for this port. */
  readonly listening?: number;
  /** The listening port and the id of the attached socket. */
  readonly port?: number;
  readonly id?: number;
  /** Id of a socket that the child received. */
  readonly took?: number;
  /** Id of a socket that the child closed. */
  readonly closed?: number;
  /** Id of the last socket that was sent before this heartbeat. The child returns the message. */
  readonly heartbeat?: number;
  /** The error with which the child's startup failed. */
  readonly failed?: { readonly code: string; readonly text: string; readonly systemCode?: string | undefined };
}

/** Whether this process is the child of a supervisor. */
export const isSupervised = (): boolean => process.env[SUPERVISED_PORTS] !== undefined && process.send !== undefined;

/** A send fails only if the supervisor has exited, which `disconnect` handles. */
function sendToSupervisor(message: SupervisorMessage): void {
  if (process.connected) process.send?.(message, () => {});
}

/** Tells the supervisor, if there is one, why this process is about to exit. */
export async function reportFailure(error: unknown): Promise<void> {
  const { code = 'UNEXPECTED', error: text, systemCode } = errorFields(error);
  const message: SupervisorMessage = { failed: { code, text, systemCode } };
  if (isSupervised()) await new Promise((resolve) => process.send?.(message, resolve));
}

/** Receives the sockets passed by the supervisor; undefined if there is no supervisor. */
export function connectionsFromSupervisor(): PassedSockets | undefined {
  if (!isSupervised()) return undefined;
  const ports = (process.env[SUPERVISED_PORTS] ?? '').split(',').map(Number);
  const connections = new PassedSockets(ports, (port) => sendToSupervisor({ listening: port }));
  process.on('message', (message: SupervisorMessage, socket: unknown) => {
    if (message.heartbeat !== undefined) sendToSupervisor(message);
    if (!(socket instanceof Socket)) return;
    const { port, id } = message;
    // Resetting a second copy makes the connection end with RST instead of FIN if both processes are killed. Node.js
    // has no other way to set SO_LINGER.
    if (port === undefined) return void socket.resetAndDestroy();
    if (id !== undefined) {
      sendToSupervisor({ took: id });
      socket.once('close', () => sendToSupervisor({ closed: id }));
    }
    socket.allowHalfOpen = true;
    connections.deliver(port, socket);
  });
  return connections;
}
