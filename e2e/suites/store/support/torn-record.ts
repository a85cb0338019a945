// A kill can stop RocketMQ while it copies a record into its mapped file, usually at a page boundary. If the body is
// complete by then, its CRC matches. RocketMQ's recovery keeps such a record with zeros in place of its last bytes,
// and ours drops it. Nobody has acknowledged that record.
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RecordHeader } from '@batonmq/message';

/** Zeroes the last `bytes` bytes of a store's last record, as a kill during its write would leave them. */
export function tearLastRecord(store: string, bytes: number): void {
  editLastRecord(store, (file, _start, { propertiesEnd }) => {
    file.fill(0, propertiesEnd - bytes, propertiesEnd);
  });
}

/** Zeroes a store's last record if its topic or properties have a zero byte, which no planned message has. */
export function eraseTornRecord(store: string): void {
  editLastRecord(store, (file, start, { topicStart, topicEnd, propertiesStart, propertiesEnd }) => {
    const topic = file.subarray(topicStart, topicEnd);
    const properties = file.subarray(propertiesStart, propertiesEnd);
    if (topic.includes(0) || properties.includes(0)) file.fill(0, start, propertiesEnd);
  });
}

/** Lets `edit` change the newest log file that has a record, and writes that file back. */
function editLastRecord(store: string, edit: (file: Buffer, start: number, header: RecordHeader) => void): void {
  const directory = join(store, 'commitlog');
  for (const name of readdirSync(directory).sort().reverse()) {
    const path = join(directory, name);
    const file = readFileSync(path);
    const start = startOfLastRecord(file);
    if (start === undefined) continue;
    const header = new RecordHeader();
    header.read(file, start, file.length - start);
    edit(file, start, header);
    writeFileSync(path, file);
    return;
  }
  throw new Error(`expected a record in ${directory}, found none`);
}

function startOfLastRecord(file: Buffer): number | undefined {
  const header = new RecordHeader();
  let last: number | undefined;
  for (let at = 0; header.read(file, at, file.length - at) > 0; at += header.size) last = at;
  return last;
}
