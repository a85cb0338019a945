import { cryptoModule } from './lazy-modules';

const BLOCK_BYTES = 64;
const DIGEST_BYTES = 20;
/** A UTF-16 code unit takes at most this many bytes in UTF-8. */
const MAX_UNIT_BYTES = 3;

/** The padded key and the input of each of the two hashes. Beyond this size, copying costs more than it saves. */
const inner = Buffer.alloc(16 * 1024);
const outer = Buffer.alloc(BLOCK_BYTES + DIGEST_BYTES);

/**
 * See `Checksums.signature`. Small inputs use two one-shot hashes (RFC 2104), because creating and collecting an `Hmac`
 * object for each message costs a broker more than the hashing.
 */
export function signature(key: Buffer, text: string, bytes?: Buffer | readonly Buffer[]): string {
  const { createHmac, hash } = cryptoModule();
  const isChunked = bytes !== undefined && !Buffer.isBuffer(bytes);
  if (
    isChunked ||
    key.length > BLOCK_BYTES ||
    BLOCK_BYTES + text.length * MAX_UNIT_BYTES + (bytes?.length ?? 0) > inner.length
  ) {
    const mac = createHmac('sha1', key).update(text, 'utf8');
    for (const chunk of [bytes ?? []].flat()) mac.update(chunk);
    return mac.digest('base64');
  }
  for (let at = 0; at < BLOCK_BYTES; at++) {
    const byte = at < key.length ? (key[at] as number) : 0;
    inner[at] = byte ^ 0x36;
    outer[at] = byte ^ 0x5c;
  }
  const textEnd = BLOCK_BYTES + inner.write(text, BLOCK_BYTES);
  if (bytes !== undefined) inner.set(bytes, textEnd);
  outer.write(hash('sha1', inner.subarray(0, textEnd + (bytes?.length ?? 0)), 'binary'), BLOCK_BYTES, 'binary');
  return hash('sha1', outer, 'base64');
}
