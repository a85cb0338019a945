import { errorFields, type Checksums, type Host } from '@batonmq/host';

type Crc32 = Checksums['crc32'];

/** Below this size, the call into the native module costs more than it saves. */
const MIN_NATIVE_BYTES = 1024;

// oxlint-disable-next-line typescript/no-require-imports -- it throws on a platform for which no binary is installed
const loadNative = (): Crc32 => (require('@node-rs/crc32') as { crc32: Crc32 }).crc32;

/**
 * Returns the host's checksums with a CRC-32 that takes a fifth of the time for large messages. Only the server
 * programs get it, because the client must have no native module. It is loaded on first use, and the host's own CRC-32
 * remains if that fails.
 */
export function withNativeCrc({ checksums, log }: Pick<Host, 'checksums' | 'log'>, load = loadNative): Checksums {
  const portable: Crc32 = (bytes, previous) => checksums.crc32(bytes, previous);
  const choose = (): Crc32 => {
    try {
      return load();
    } catch (error) {
      log.info(errorFields(error), '@node-rs/crc32 cannot be loaded; using the slower CRC-32 of node:zlib');
      return portable;
    }
  };

  let chosen: Crc32 | undefined;
  const crc32: Crc32 = (bytes, previous) => {
    if (bytes.length < MIN_NATIVE_BYTES) return portable(bytes, previous);
    chosen ??= choose();
    return chosen(bytes, previous);
  };
  return { ...checksums, crc32 };
}
