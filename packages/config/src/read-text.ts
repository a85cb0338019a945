import { codeOf, textOf, type Files } from '@batonmq/host';
import { ConfigError } from './config-error';
import { decodeText } from './decode-text';

/** Stands in decoded text for bytes that were not valid. */
const REPLACEMENT = '\uFFFD';

export const LINE_END = /\r\n|\n|\r/;

/**
 * Reads a text file that a user has written. The caller must reject what it uses of the text if that is not
 * {@link isValidText}.
 * @param name the file in the message if it cannot be read
 * @returns undefined if there is no such file
 * @throws ConfigError CONFIG_UNREADABLE
 */
export function readTextFile(files: Pick<Files, 'readAll'>, path: string, name = path): string | undefined {
  let bytes: Buffer | undefined;
  try {
    bytes = files.readAll(path);
  } catch (cause) {
    const isDirectory = [cause, (cause as Error).cause].some((one) => codeOf(one) === 'EISDIR');
    const reason = isDirectory ? 'it is a directory' : textOf(cause);
    throw new ConfigError('CONFIG_UNREADABLE', `${name} cannot be read: ${reason}`, { cause });
  }
  if (bytes === undefined) return undefined;

  const text = decodeText(bytes);
  if (!text.includes('\0')) return text;
  throw new ConfigError('CONFIG_UNREADABLE', `${path} is not text: it contains a zero byte`, {
    hint: 'save it as UTF-8; UTF-16 needs a byte order mark',
  });
}

/** Whether a part of a file was decoded without a loss. */
export const isValidText = (text: string): boolean => !text.includes(REPLACEMENT);

/** @param hint what to do besides saving the file as UTF-8 */
export const invalidTextError = (path: string, line: number, hint?: string): ConfigError =>
  new ConfigError('CONFIG_UNREADABLE', `${path}, line ${line}: a key or value is not valid UTF-8`, {
    hint: hint === undefined ? 'save the file as UTF-8' : `save the file as UTF-8; ${hint}`,
  });

/**
 * Reads a file in a format without comments, such as JSON.
 * @throws ConfigError CONFIG_NOT_FOUND; CONFIG_UNREADABLE, also if any of it is not valid text
 */
export function readValidText(files: Pick<Files, 'readAll'>, path: string): string {
  const text = readTextFile(files, path);
  if (text === undefined) throw new ConfigError('CONFIG_NOT_FOUND', `${path} does not exist`);
  if (isValidText(text)) return text;
  throw invalidTextError(path, text.split(LINE_END).findIndex((line) => !isValidText(line)) + 1);
}

/**
 * Reads certificates or a key. In a bundle that was joined from several files, each may have had a byte order mark, and
 * OpenSSL would skip the certificate after it.
 * @returns undefined if there is no such file
 * @throws ConfigError CONFIG_UNREADABLE, also for a binary file such as DER
 */
export const readPem = (files: Pick<Files, 'readAll'>, path: string): string | undefined =>
  readTextFile(files, path)?.replaceAll('\uFEFF', '').split(LINE_END).join('\n');
