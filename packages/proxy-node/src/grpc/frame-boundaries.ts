const PREFACE_BYTES = 24;
/** A frame's header starts with the length of its payload. */
const LENGTH_BYTES = 3;
const HEADER_BYTES = 9;

/**
 * Finds the ends of the frames that an HTTP/2 client sends. It validates nothing.
 * @source RFC 9113, sections 3.4 and 4.1
 */
export class FrameBoundaries {
  /** Bytes until the end of the current frame; 0 while its length is incomplete. */
  private remaining = PREFACE_BYTES;
  private length = 0;
  private lengthBytes = 0;

  /** Advances to the end of the current frame, or of `bytes`. @returns by how many bytes */
  advance(bytes: Buffer): number {
    let at = 0;
    while (this.remaining === 0 && at < bytes.length) {
      this.length = (this.length << 8) | bytes.readUInt8(at++);
      if (++this.lengthBytes < LENGTH_BYTES) continue;
      this.remaining = HEADER_BYTES - LENGTH_BYTES + this.length;
      this.length = 0;
      this.lengthBytes = 0;
    }
    const taken = Math.min(this.remaining, bytes.length - at);
    this.remaining -= taken;
    return at + taken;
  }
}
