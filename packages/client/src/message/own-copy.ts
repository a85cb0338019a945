/** A copy that fills its own ArrayBuffer, so that transferring or overwriting that buffer affects nothing else. */
export function ownBytes(bytes: Buffer): Buffer {
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  copy.set(bytes);
  return copy;
}
