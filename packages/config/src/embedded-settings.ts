import type { KeySpec } from './key-spec';
import { findSecuritySwitch, switchAtEnd, turnsOnSecurity } from './security-switches';

/** The keys of a server, by name. */
export type KnownKeys = ReadonlyMap<string, KeySpec<unknown>>;

/** Stands for an unknown key before its value. */
export const UNKNOWN_KEY = 'unknownKey';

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
  readonly isProtecting: boolean;
  /** A comment that only mentions the setting could look the same. */
  readonly mayBeComment: boolean;
}

interface Candidate extends Omit<EmbeddedSetting, 'mayBeComment'> {
  readonly at: number;
  /** Its separator is a space or a bare colon, which also occur in prose, addresses and labels. */
  readonly isLoose: boolean;
  /** A valid value ends the text, as it would if the line had been appended. */
  readonly endsText: boolean;
}

/**
 * Finds the settings that lack the line break before them, or may.
 * @param commentStart the position from which `text` is a comment; before it, it is a value
 */
export function* embeddedSettings(text: string, commentStart: number, known: KnownKeys): Generator<EmbeddedSetting> {
  const comment = text.slice(commentStart);
  const firstWord = commentStart + comment.search(/[^\s#!/;=]|$/);
  // Chinese prose follows a value without a space, so the value ends with the ASCII text.
  const [disabled = '', disabledKey = ''] = /^[\s#!]*([\w.-]+)[ \t]*=[ \t]*[^\s,;\P{ASCII}]*/u.exec(comment) ?? [];
  const isSetting = known.has(disabledKey) || disabledKey === UNKNOWN_KEY;
  const disabledEnd = commentStart + (isSetting ? disabled.length : 0);

  for (const candidate of candidatesIn(text, known)) {
    const { key, at, isLoose, isProtecting, endsText } = candidate;
    const before = text.slice(Math.max(0, at - 2), at);
    const found = (mayBeComment: boolean): EmbeddedSetting => ({ ...candidate, mayBeComment });

    if (at < commentStart) {
      // A list such as `metricsLabel=brokerName:a,zoneName:b` may use the names of keys.
      if (!isLoose || isProtecting || /[^\s,;]$/.test(before)) yield found(false);
    } else if (before === '-D' || (isLoose && !endsText)) {
      // A Java option, or prose.
    } else if (at === firstWord) {
      // One or two marks disable a setting. More may be a dividing line.
      if (before === '##' && endsText) yield found(true);
    } else if ((/[a-z\d]$/i.test(before) && !/^[A-Z]/.test(key)) || (at < disabledEnd && endsText)) {
      // No comment has a key in the middle of a word, except in camel case, or as the value of a disabled setting.
      yield found(false);
    } else if (endsText && (/\S$/.test(before) || (isProtecting && !isLoose))) {
      yield found(true);
    }
  }
}

/** Each known key or security switch in `text` that a separator follows. */
function* candidatesIn(text: string, known: KnownKeys): Generator<Candidate> {
  for (const { index, 0: separator } of text.matchAll(SEPARATOR)) {
    const key = keyAtEnd(text.slice(Math.max(0, index - MAX_KEY_LENGTH), index), known);
    if (key === undefined) continue;
    const rest = text.slice(index + separator.length).trimEnd();
    // Further keys may follow without a line break.
    const value = /^(?:true|false|enforcing|require|[^\s\\"]{0,4096})/i.exec(rest)?.[0] ?? '';

    const spec = known.get(key);
    const isProtecting = spec ? turnsOnSecurity(key, value) : findSecuritySwitch(`${key}=${value}`) !== undefined;
    const isValid = spec ? value !== '' && spec.read(value).ok : isProtecting;
    const isLoose = !/=|: /.test(separator);
    if (!isValid && (isLoose || spec === undefined)) continue;
    yield { key, value, rest, isProtecting, at: index - key.length, isLoose, endsText: isValid && rest === value };
  }
}

function keyAtEnd(text: string, known: KnownKeys): string | undefined {
  for (let at = 0; at < text.length; at++) {
    if (known.has(text.slice(at))) return text.slice(at);
  }
  return switchAtEnd(text);
}
