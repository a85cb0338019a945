import type { ConfigWarning } from '@batonmq/host';
import { ConfigError } from './config-error';
import type { KeySpec } from './key-spec';
import type { ConfigEntry, ConfigLines } from './properties';
import { turnsOnSecurity } from './security-switches';

type KnownKeys = ReadonlyMap<string, KeySpec<unknown>>;

/** No key is longer. It bounds the search before each separator. */
const MAX_KEY_LENGTH = 80;

/** A setting that stands in a file, but does not take effect. */
export interface LostKey {
  readonly key: string;
  readonly line: number;
  /** The known key whose value has swallowed it. */
  readonly swallowedBy?: string | undefined;
  /** Names the lines, but no value, which may be a secret. */
  readonly message: string;
  readonly hint: string;
  readonly reportable: ConfigWarning;
  /** The server would be less protected than this line asks. */
  readonly weakensSecurity: boolean;
}

/**
 * Finds the keys that a later line overrides with another value, and those that lack the line break before them. Java
 * drops both without a word.
 */
export function findLostKeys(lines: ConfigLines, known: KnownKeys, source: string): LostKey[] {
  const effective = new Map(lines.entries.map((entry) => [entry.key, entry]));
  return [...overridden(lines, effective, known, source), ...swallowed(lines, effective, known, source)];
}

/** @throws ConfigError CONFIG_INVALID if one of the keys weakens security */
export function rejectLostSecurity(lost: readonly LostKey[]): void {
  const found = lost.find(({ weakensSecurity }) => weakensSecurity);
  if (found === undefined) return;
  const { key, message, hint } = found;
  throw new ConfigError('CONFIG_INVALID', `${message}, so this security setting would have no effect`, { key, hint });
}

function* overridden(
  { entries }: ConfigLines,
  effective: ReadonlyMap<string, ConfigEntry>,
  known: KnownKeys,
  source: string,
): Generator<LostKey> {
  for (const { key, value, line } of entries) {
    const spec = known.get(key);
    const last = effective.get(key) as ConfigEntry;
    if (spec === undefined || meaningOf(spec, value) === meaningOf(spec, last.value)) continue;
    yield {
      key,
      line,
      message: `${key} in ${source} has different values in lines ${line} and ${last.line}, and the last line wins`,
      hint: 'remove one of the two',
      reportable: { kind: 'doubtful', text: 'a later line overrides a key with another value', key, line },
      weakensSecurity: turnsOnSecurity(key, value) && !turnsOnSecurity(key, last.value),
    };
  }
}

function* swallowed(
  { entries, comments }: ConfigLines,
  effective: ReadonlyMap<string, ConfigEntry>,
  known: KnownKeys,
  source: string,
): Generator<LostKey> {
  const texts = [
    ...entries.map(({ key, written, line }) => ({ owner: known.has(key) ? key : undefined, text: written, line })),
    ...comments.map(({ text, line }) => ({ owner: undefined, text, line })),
  ];
  for (const { owner, text, line } of texts) {
    const commentStart = owner === undefined ? 0 : text.search(/\s#|$/);
    for (const { key, value, at } of settingsIn(text, known)) {
      // A comment may well mention a setting, but not in the middle of a word. `-D` starts a Java option.
      if (at >= commentStart && !/[a-z\d](?<!-D)$/i.test(text.slice(Math.max(0, at - 2), at))) continue;
      const spec = known.get(key) as KeySpec<unknown>;
      const inEffect = effective.get(key)?.value;
      const isUnset = inEffect === undefined && meaningOf(spec, value) !== spec.fallback;
      yield {
        key,
        line,
        swallowedBy: owner,
        message: `${source}, line ${line}: ${key} has become part of ${owner ? `the value of ${owner}` : 'the text before it'}`,
        hint: `start a new line with ${key}; a backslash at the end of a line joins it with the next`,
        reportable: { kind: 'doubtful', text: 'a key has become part of the line before it', key, line },
        weakensSecurity: turnsOnSecurity(key, value)
          ? !turnsOnSecurity(key, inEffect)
          : spec.securitySensitive === true && isUnset,
      };
    }
  }
}

/** Each known key in `text` that a separator follows, with its position and the first word of its value. */
function* settingsIn(text: string, known: KnownKeys): Generator<{ key: string; value: string; at: number }> {
  for (const { index, 0: separator } of text.matchAll(/ {0,8}(?:=|: ) {0,8}/g)) {
    for (let at = Math.max(0, index - MAX_KEY_LENGTH); at < index; at++) {
      const key = text.slice(at, index);
      if (!known.has(key)) continue;
      const rest = text.slice(index + separator.length, index + separator.length + MAX_KEY_LENGTH);
      // Further keys may follow without a line break.
      const value = /^(?:true|false|enforcing|require|[^\s\\"]*)/i.exec(rest)?.[0] ?? '';
      yield { key, value, at };
      break;
    }
  }
}

/** `TRUE` and `true` are the same value. */
function meaningOf(spec: KeySpec<unknown>, text: string): unknown {
  const result = spec.read(text.trim());
  return result.ok ? result.value : text;
}
