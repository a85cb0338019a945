import type { Delivery } from './received';

/** A copy that fills its own ArrayBuffer, so that transferring or overwriting that buffer affects nothing else. */
export function ownBytes(bytes: Buffer): Buffer {
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  copy.set(bytes);
  return copy;
}

/**
 * The message as application code gets it. The original's body is a slice of a response that other messages share, and
 * retries, dead letters and commits are made from the original.
 */
export function ownCopyOf<M extends Delivery>(message: M): M {
  // Assigned afterwards, because a spread is several times slower when further fields follow.
  const copy: { -readonly [Field in keyof M]: M[Field] } = { ...message };
  copy.body = ownBytes(message.body);
  copy.properties = new Map(message.properties);
  copy.keys = message.keys.slice();
  return copy;
}
