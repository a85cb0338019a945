/**
 * Copies a string that will be kept. In V8, the result of `slice`, `split`, `trim` or a match keeps its whole source
 * alive, so a table of short names would hold all that clients have sent around them. The concatenation forces the
 * copy.
 */
export const copyString = (text: string): string => ` ${text}`.slice(1);
