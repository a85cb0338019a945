/** The byte order marks that select another encoding than UTF-8, in hex. */
const MARKED_ENCODINGS: Readonly<Record<string, string>> = { fffe: 'utf-16le', feff: 'utf-16be' };

/** UTF-8, or UTF-16 if a file begins with its byte order mark. Never guesses another encoding. */
export const encodingOf = (start: Buffer): string => MARKED_ENCODINGS[start.toString('hex', 0, 2)] ?? 'utf-8';
