import type { Checksums } from '@batonmq/host';

/**
 * Every object is a sequence of frames, each of which can be downloaded and verified alone. The CRC-32 also covers the
 * object's path and the frame's position, so valid bytes from another place are rejected.
 *
 *     0                   4         8
 *     | payload bytes u32 | crc u32 | payload
 */
export const FRAME_HEADER_BYTES = 8;

const crcOf = (checksums: Checksums, path: string, position: number, payload: Buffer): number =>
  checksums.crc32(payload, checksums.crc32(Buffer.from(`${path}@${position}`))) >>> 0;

/** Completes the frame at `position` of an object, whose payload is already in place. @returns its CRC */
export function sealFrame(checksums: Checksums, path: string, object: Buffer, position: number, bytes: number): number {
  const crc = crcOf(checksums, path, position, object.subarray(position + FRAME_HEADER_BYTES, position + bytes));
  object.writeUInt32BE(bytes - FRAME_HEADER_BYTES, position);
  object.writeUInt32BE(crc, position + 4);
  return crc;
}

/** Encodes the frame for `position` of an object. */
export function encodeFrame(checksums: Checksums, path: string, position: number, payload: Buffer): Buffer {
  const header = Buffer.alloc(FRAME_HEADER_BYTES);
  header.writeUInt32BE(payload.length, 0);
  header.writeUInt32BE(crcOf(checksums, path, position, payload), 4);
  return Buffer.concat([header, payload]);
}

/** The payload of the first frame, without copying or verifying it. */
export const payloadOf = (frames: Buffer): Buffer =>
  frames.subarray(FRAME_HEADER_BYTES, FRAME_HEADER_BYTES + frames.readUInt32BE(0));

/**
 * @param bytes the content of the object from `position` on; at least one frame
 * @returns what is wrong with it, as the end of a sentence about the object; undefined if all frames are intact
 */
export function damageOfFrames(
  checksums: Checksums,
  path: string,
  position: number,
  bytes: Buffer,
): string | undefined {
  for (let at = 0; at === 0 || at < bytes.length;) {
    const rest = bytes.subarray(at);
    const size = rest.length < FRAME_HEADER_BYTES ? Infinity : FRAME_HEADER_BYTES + rest.readUInt32BE(0);
    if (size > rest.length) return `has an incomplete frame at byte ${position + at}`;
    if (crcOf(checksums, path, position + at, payloadOf(rest)) !== rest.readUInt32BE(4)) {
      return `fails its checksum at byte ${position + at}`;
    }
    at += size;
  }
  return undefined;
}
