import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { errorFields, type Cancel, type Logger } from '@batonmq/host';

/** On Windows, SIGTERM kills a process at once, so each server listens on a named pipe instead. */
const pipeOf = (pid: number): string | undefined =>
  process.platform === 'win32' ? `\\\\.\\pipe\\batonmq-stop-${pid}` : undefined;

/**
 * Requests a graceful stop of a local program that was started with `launch`. Does not wait for it to exit.
 * @throws Error if the process does not exist or belongs to another user
 */
export async function requestStop(pid: number, pipe = pipeOf(pid)): Promise<void> {
  if (pipe === undefined) process.kill(pid, 'SIGTERM');
  else await once(connect(pipe).end('stop').resume(), 'close');
}

/** Receives {@link requestStop} on Windows. Elsewhere it does nothing, because the request is a signal. */
export function onStopRequest(log: Logger, stop: () => void, pipe = pipeOf(process.pid)): Cancel {
  if (pipe === undefined) return () => {};
  // Any user can open a pipe for reading, but only its owner and administrators can write to it.
  const server = createServer((socket) => void socket.on('error', () => {}).once('data', stop));
  server.on('error', (error) => log.warn({ ...errorFields(error) }, 'cannot listen for stop requests')).listen(pipe);
  return () => void server.close();
}
