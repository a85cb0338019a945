import type { Files } from '@batonmq/host';
import { SyncQueue, parentDirectory, replacing, type SyncSteps } from '@batonmq/host/internals';
import { readJson, writeJson } from '@batonmq/remoting';
import { NamesrvError } from './errors';

/** Values for order topics: `brokerName:queues;...` per topic. */
export const ORDER_TOPIC_CONFIG = 'ORDER_TOPIC_CONFIG';

/** Size limit of kvConfig.json, which is rewritten on every change. */
const MAX_BYTES = 4 * 1024 * 1024;

/**
 * namespace -> key -> value, persisted in kvConfig.json. Each change is written atomically and in the order of the
 * calls, and takes effect once it is durable.
 * @source KVConfigManager, KVConfigSerializeWrapper
 */
export class KvConfig {
  private table = new Map<string, Map<string, string>>();
  private readonly changes: SyncQueue;

  constructor(
    private readonly files: Files,
    private readonly path: string,
  ) {
    this.changes = new SyncQueue(files);
  }

  /** @throws NamesrvError KV_CONFIG_UNREADABLE */
  load(): void {
    const bytes = this.files.readAll(this.path);
    this.table = bytes === undefined || bytes.length === 0 ? new Map<string, Map<string, string>>() : this.parse(bytes);
  }

  get(namespace: string, key: string): string | undefined {
    return this.table.get(namespace)?.get(key);
  }

  /** Undefined for a namespace that never had a key; one whose last key was deleted is empty. */
  namespace(namespace: string): ReadonlyMap<string, string> | undefined {
    return this.table.get(namespace);
  }

  /**
   * Sets a value. An undefined value removes the key but keeps the namespace.
   * @throws NamesrvError KV_CONFIG_FULL; HostError when the file cannot be written
   */
  put(namespace: string, key: string, value: string | undefined): Promise<void> {
    return this.changes.run(this.putting(namespace, key, value));
  }

  /** @throws HostError when the file cannot be written */
  delete(namespace: string, key: string): Promise<void> {
    return this.changes.run(this.deleting(namespace, key));
  }

  private *deleting(namespace: string, key: string): SyncSteps {
    if (this.get(namespace, key) !== undefined) yield* this.putting(namespace, key, undefined);
  }

  private *putting(namespace: string, key: string, value: string | undefined): SyncSteps {
    const after = new Map(this.table.get(namespace));
    if (value === undefined) after.delete(key);
    else after.set(key, value);
    const configTable = new Map(this.table).set(namespace, after);
    const text = writeJson({ configTable });
    // A file from RocketMQ may exceed the limit already, so changes that do not grow it remain possible.
    if (text.length > MAX_BYTES && text.length > writeJson({ configTable: this.table }).length) {
      throw new NamesrvError(
        'KV_CONFIG_FULL',
        `the KV configuration would have ${text.length} B, limit ${MAX_BYTES} B`,
      );
    }
    this.files.makeDirs(parentDirectory(this.path));
    yield* replacing(this.files, this.path, text);
    this.table = configTable;
  }

  private parse(bytes: Buffer): Map<string, Map<string, string>> {
    const table = new Map<string, Map<string, string>>();
    try {
      const { configTable } = readJson(bytes) as { configTable?: Record<string, Record<string, unknown> | null> };
      for (const [namespace, values] of Object.entries(configTable ?? {})) {
        const texts = Object.entries(values ?? {}).filter((entry): entry is [string, string] => isText(entry[1]));
        table.set(namespace, new Map(texts));
      }
      return table;
    } catch (cause) {
      throw new NamesrvError('KV_CONFIG_UNREADABLE', `${this.path} (${bytes.length} B) is not a KV configuration`, {
        hint: 'restore it from a copy, or move it away to start with an empty one',
        cause,
      });
    }
  }
}

const isText = (value: unknown): boolean => typeof value === 'string';
