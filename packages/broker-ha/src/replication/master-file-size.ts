import type { RoleListener } from '../options';
import type { ReplicaLog } from '../replica-log';
import type { HaInfo } from './master-queries';

/** RocketMQ's masters do not report their size, so their default is assumed. */
const ROCKETMQ_FILE_BYTES = 2 ** 30;

export const mayTakeFileSize = (log: ReplicaLog, listener: RoleListener | undefined): boolean =>
  listener?.isFileSizeFree === true && log.minOffset() < 0;

/**
 * Lets a slave for which `mayTakeFileSize` holds start over with its master's size of log files.
 * @returns whether it does, in which case it must not connect
 */
export function takeFileSize(log: ReplicaLog, listener: RoleListener | undefined, master: HaInfo | undefined): boolean {
  const fileSize = master?.commitLogFileSize ?? ROCKETMQ_FILE_BYTES;
  if (fileSize === log.fileSize) return false;
  listener?.startOver?.(fileSize);
  return true;
}
