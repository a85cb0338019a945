/** A destination of text that can ask its writer to wait. */
export interface TextSink {
  out(text: string): void;
  /** Resolves when `out` has room for more text. Default: it always has. */
  drained?(): Promise<void>;
}

const CHUNK_CHARACTERS = 64 * 1024;

/**
 * Writes texts as fast as the sink takes them, in constant memory. Small texts are joined, but none is held back while
 * the source waits. If the source fails, all that it has produced is written first.
 */
export async function writeAll(texts: AsyncIterable<string>, sink: TextSink): Promise<void> {
  let chunk = '';
  let pendingFlush: NodeJS.Immediate | undefined;
  const flush = (): void => {
    clearImmediate(pendingFlush);
    pendingFlush = undefined;
    const text = chunk;
    chunk = '';
    if (text !== '') sink.out(text);
  };

  // A timer's exception would end the process.
  const failures: unknown[] = [];
  const flushWhileIdle = (): void => {
    try {
      flush();
    } catch (error) {
      failures.push(error);
    }
  };

  let sinceWait = 0;
  try {
    for await (const text of texts) {
      if (failures.length > 0) break;
      chunk += text;
      sinceWait += text.length;
      pendingFlush ??= setImmediate(flushWhileIdle);
      if (sinceWait < CHUNK_CHARACTERS) continue;
      sinceWait = 0;
      flush();
      await sink.drained?.();
    }
  } finally {
    flush();
  }
  if (failures.length > 0) throw failures[0];
}
