import type { Connection } from '@batonmq/host';
import type { ReplicaLog } from '../replica-log';

/** Appends bytes that no send waits for, and stops reading from the master while the log makes room for more. */
export function appendBacklog(
  log: ReplicaLog,
  connection: Connection,
  offset: number,
  bytes: Buffer,
  masterStart = 0,
): void {
  log.append(offset, bytes);
  const cleaning = log.copiedBacklog?.(offset, masterStart);
  if (cleaning === undefined) return;
  connection.pause();
  void cleaning.then(() => connection.resume());
}
