import type { KeySpec } from './key-spec';
import { findSecuritySwitch, switchAtEnd, turnsOnSecurity } from './security-switches';

/** The keys of a server, by name. */
export type KnownKeys = ReadonlyMap<string, KeySpec<unknown>>;

/** No key is longer. It bounds the search before each separator. */
const MAX_KEY_LENGTH = 80;
/** All that Java accepts between a key and its value. */
const SEPARATOR = /[ \t]{0,8}[=:][ \t]{0,8}|[ \t]{1,8}/g;

/** A setting inside the text of another line. */
export interface EmbeddedSetting {
  readonly key: string;
  /** The first word after the separator. */
  readonly value: string;
  /** All text after the separator. */
  readonly rest: string;
  readonly separator: string;
  readonly isProtecting: boolean;
  /** The text directly before the key, back to the last space. */
  readonly before: string;
  /** Its separator is a space or a bare colon, which also occur in prose, addresses and labels. */
  readonly isLoose: boolean;
  /** A valid value ends the text, as it would if the line had been appended. */
  readonly endsText: boolean;
}

/** The settings in a value. A list such as `metricsLabel=brokerName:a,zoneName:b` may use the names of keys. */
export const settingsInValue = (value: string, known: KnownKeys): Iterable<EmbeddedSetting> =>
  settingsIn(value, known).filter(
    ({ isLoose, isProtecting, before }) => !isLoose || isProtecting || /[^,;]$/.test(before),
  );

/** The setting that ends a comment, if words are glued to its front. The `-D` of a Java option is no word. */
export const gluedSetting = (comment: string, known: KnownKeys): EmbeddedSetting | undefined =>
  settingsIn(comment, known).find(
    ({ key, rest, endsText, separator, before }) =>
      known.has(key) &&
      (endsText || (/path|dir|file$/i.test(key) && isPath(rest))) &&
      separator.trim() !== '' &&
      /[\p{L}\p{N}]/u.test(before) &&
      !before.endsWith('-D'),
  );

/** An absolute path. A name in it may have one space, as in `Program Files`; more words, or Chinese ones, are prose. */
const isPath = (text: string): boolean =>
  /^(?:[a-z]\\?:)?[\\/]/i.test(text) && text.split(/[\\/]/).every((name) => /^\S*(?: [\w()-]+)?$/.test(name));

/** Each known key or security switch in `text` that a separator follows. */
function* settingsIn(text: string, known: KnownKeys): Generator<EmbeddedSetting> {
  for (const { index, 0: separator } of text.matchAll(SEPARATOR)) {
    const word =
      text
        .slice(Math.max(0, index - MAX_KEY_LENGTH), index)
        .split(/\s/)
        .at(-1) ?? '';
    const key = keyAtEnd(word, known);
    if (key === undefined) continue;
    const rest = text.slice(index + separator.length).trimEnd();
    // Further keys may follow without a line break.
    const value = /^(?:true|false|enforcing|require|[^\s\\"]{0,4096})/i.exec(rest)?.[0] ?? '';

    const spec = known.get(key);
    const isProtecting = spec ? turnsOnSecurity(key, value) : findSecuritySwitch(`${key}=${value}`) !== undefined;
    const isValid = spec ? value !== '' && spec.read(value).ok : isProtecting;
    const isLoose = !/=|: /.test(separator);
    if (!isValid && (isLoose || spec === undefined)) continue;
    const before = word.slice(0, -key.length);
    yield { key, value, rest, separator, isProtecting, before, isLoose, endsText: isValid && rest === value };
  }
}

function keyAtEnd(text: string, known: KnownKeys): string | undefined {
  for (let at = 0; at < text.length; at++) {
    if (known.has(text.slice(at))) return text.slice(at);
  }
  return switchAtEnd(text);
}
