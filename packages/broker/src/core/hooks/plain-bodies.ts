import type { Compression } from '@batonmq/host';
import {
  MessageError,
  decompressBody,
  MAX_DECOMPRESSED_BYTES,
  isCompressed,
  withoutCompression,
} from '@batonmq/message';

/** What one call of a hook may decompress: a full response of 32 messages of the default `maxMessageSize`. */
const MAX_TOTAL_BYTES = 128 * 1024 * 1024;
/** No format expands further than ZSTD, in which 4 bytes can describe a block of 128 KiB. */
const MAX_RATIO = 32 * 1024;

/**
 * The messages for one call of a hook. A compressed `body` is decompressed when it is first read, so a hook that looks
 * only at properties does not pay for it. Reading throws MessageError UNREADABLE_BODY if that fails.
 */
export function withPlainBodies<M extends { readonly sysFlag: number; readonly body: Buffer }>(
  messages: readonly M[],
  compression: Compression,
): M[] {
  let leftBytes = MAX_TOTAL_BYTES;

  function decompress(message: M): Buffer | MessageError {
    const maxBytes = Math.min(leftBytes, MAX_DECOMPRESSED_BYTES);
    const body = decompressBody(message, compression, maxBytes);
    // A failure may have done all the work that was possible.
    leftBytes -= body?.length ?? Math.min(maxBytes, message.body.length * MAX_RATIO);
    return body ?? new MessageError('UNREADABLE_BODY', `the compressed body is corrupt or exceeds ${maxBytes} bytes`);
  }

  return messages.map((message) => {
    if (!isCompressed(message)) return message;
    let result: Buffer | MessageError | undefined;
    return {
      ...message,
      sysFlag: withoutCompression(message.sysFlag),
      get body() {
        result ??= decompress(message);
        if (result instanceof MessageError) throw result;
        return result;
      },
    };
  });
}
