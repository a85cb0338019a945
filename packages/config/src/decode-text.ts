// The build compiles the library into this file, because it is only an ES module (docs/decisions/0048-commonjs.md).
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/** Decodes UTF-8, or what a byte order mark names. Invalid bytes are replaced: they are harmless in a comment. */
export const decodeText = (bytes: Buffer): string => legacyHookDecode(bytes, 'utf-8');
