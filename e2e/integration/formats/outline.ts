import { RecordHeader, decodeMessage, decodeProperties, type StoredMessage } from '@batonmq/message';
import type { FileSet } from './fixture-files';

/**
 * Lists the kinds of things in a store: its files, the topics and properties of its records, and the fields of all JSON
 * in either. Unlike the bytes, the list does not depend on the timing of the run that wrote the store.
 */
export function outlineOf(store: FileSet): string[] {
  const lines = [...store].flatMap(([path, bytes]) =>
    path.startsWith('commitlog/') ? recordsOf(bytes).flatMap(outlineOfRecord) : outlineOfJson(path, bytes),
  );
  return [...new Set(lines.map((line) => line.replace(/\d+/g, '#')))].sort();
}

function outlineOfRecord({ topic, properties, body }: StoredMessage): string[] {
  const names = [...decodeProperties(properties).keys()];
  return [...outlineOfJson(`record of ${topic}`, body), ...names.map((name) => `record of ${topic} has ${name}`)];
}

function recordsOf(file: Buffer): StoredMessage[] {
  const header = new RecordHeader();
  const records = [];
  for (let at = 0; header.read(file, at, file.length - at) > 0; at += header.size) {
    records.push(decodeMessage(file, at));
  }
  return records;
}

/** Finds quoted names, so that it also covers journals and RocketMQ's dialect of JSON. */
function outlineOfJson(name: string, bytes: Buffer): string[] {
  const fields = Array.from(bytes.toString('latin1').matchAll(/"([a-z]+)": ?["\d[{ntf-]/gi), (match) => match[1]);
  return [name, ...fields.map((field) => `${name}: ${field}`)];
}
