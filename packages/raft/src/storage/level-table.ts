const FOOTER_BYTES = 48;
const MAGIC = Buffer.from('57fb808b247547db', 'hex');
const CRC_MASK = 0xa282ead8;

const CRC32C = Int32Array.from({ length: 256 }, (_, crc) => {
  for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
  return crc;
});

/**
 * Whether a block of an uncompressed LevelDB table differs from its checksum. LevelDB verifies these only with an
 * option that `level` lacks, and aborts the process on some damaged blocks. A file without a footer passes: it is still
 * being written, or LevelDB rejects it.
 *
 *     file     | block ... | metaindex block | index block | their two handles, padded to 40 | magic 8 |
 *     block    | entry ... | restart u32 ... | restarts u32 |  followed by  | type u8 | masked CRC-32C u32 |
 *     entry    | shared | unshared | value length | key bytes | value |      lengths and handles are varints
 *     handle   | offset | size |                       the values in the two index blocks are handles
 *
 * @source the table format of LevelDB
 */
export function hasDamagedBlock(table: Buffer): boolean {
  if (table.length < FOOTER_BYTES || !table.subarray(-MAGIC.length).equals(MAGIC)) return false;
  const footer = new Cursor(table.subarray(-FOOTER_BYTES));
  return [blockAt(table, footer), blockAt(table, footer)].some((index) => {
    if (index === undefined) return true;
    // Only another program compresses. The type follows the block.
    if (table[index.byteOffset - table.byteOffset + index.length] !== 0) return false;
    const end = index.length - 4 * (index.readUInt32LE(index.length - 4) + 1);
    for (const entry = new Cursor(index); entry.at < end;) {
      entry.varint(); // The length of the key's shared prefix.
      const unshared = entry.varint();
      entry.varint(); // The length of the value.
      entry.at += unshared;
      if (blockAt(table, entry) === undefined) return true;
    }
    return false;
  });
}

/** Reads a handle. @returns its block, if that is intact */
function blockAt(table: Buffer, handle: Cursor): Buffer | undefined {
  const start = handle.varint();
  const end = start + handle.varint();
  if (end + 5 > table.length) return undefined;
  let crc = -1;
  for (let at = start; at <= end; at++) crc = (crc >>> 8) ^ (CRC32C[(crc ^ (table[at] as number)) & 0xff] as number);
  const masked = (((~crc >>> 15) | (~crc << 17)) + CRC_MASK) >>> 0;
  return masked === table.readUInt32LE(end + 1) ? table.subarray(start, end) : undefined;
}

class Cursor {
  at = 0;

  constructor(private readonly bytes: Buffer) {}

  varint(): number {
    for (let value = 0, scale = 1; ; scale *= 128) {
      const byte = this.bytes[this.at++] ?? 0;
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
  }
}
