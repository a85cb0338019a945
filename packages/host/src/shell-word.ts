/** Quotes a text as one word for a POSIX shell. */
export const shellQuoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

/**
 * A name as one word of a command that an operator may paste into a shell, in quotes if it needs them. Valid names of
 * topics and groups can contain `|`, and invalid ones anything.
 */
export const shellWord = (text: string): string => (/^[\w.:-]+$/.test(text) ? text : shellQuoted(text));
