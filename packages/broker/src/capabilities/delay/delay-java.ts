import type { MessageStore } from '@batonmq/broker-store';
import type { Clock } from '@batonmq/host';
import { NO_VERSION, SCHEDULE_TOPIC, nextVersion } from '@batonmq/message';
import { RequestCode, readJson } from '@batonmq/remoting';
import type { JsonFile } from '../../core/metadata/json-file';
import type { JavaAdapter } from '../../state/state-machine';
import type { DelayOffsets } from './delay-leader';

/**
 * config/delayOffset.json and GET_ALL_DELAY_OFFSET, which have the same content.
 * @source DelayOffsetSerializeWrapper
 */
export class DelayJava implements JavaAdapter<DelayOffsets> {
  readonly requestCode = RequestCode.GET_ALL_DELAY_OFFSET;
  private version = NO_VERSION;

  constructor(
    private readonly clock: Clock,
    private readonly store: Pick<MessageStore, 'recoveredEndOfQueue'>,
    private readonly file: JsonFile,
  ) {}

  importPolled(body: Buffer | undefined): DelayOffsets | undefined {
    return body && offsetsOf(readJson(body), () => Infinity);
  }

  importFiles(): DelayOffsets | undefined {
    // After a power loss the file can be ahead of the log, and new messages reuse the offsets.
    return offsetsOf(this.file.read(), (level) => this.store.recoveredEndOfQueue(SCHEDULE_TOPIC, level - 1));
  }

  prepareExport(offsets: DelayOffsets | undefined): () => Promise<void> {
    this.version = nextVersion(this.version, 0, this.clock);
    return () => this.file.save(this.toJson(offsets));
  }

  toJson(offsetTable: DelayOffsets = {}): object {
    return { dataVersion: this.version, offsetTable };
  }
}

function offsetsOf(json: unknown, endOf: (level: number) => number): DelayOffsets | undefined {
  const table = (json as { offsetTable?: Record<string, unknown> } | undefined)?.offsetTable;
  const offsets = Object.entries(table ?? {}).flatMap(([level, offset]) =>
    typeof offset === 'number' && offset > 0 ? [[level, Math.min(offset, endOf(Number(level)))] as const] : [],
  );
  return offsets.length === 0 ? undefined : Object.fromEntries(offsets);
}
