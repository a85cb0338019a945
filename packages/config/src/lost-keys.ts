import type { ConfigWarning } from '@batonmq/host';
import { isWildcard } from './address-keys';
import { ConfigError } from './config-error';
import { UNKNOWN_KEY, embeddedSettings, type KnownKeys } from './embedded-settings';
import type { KeySpec } from './key-spec';
import { isMeantAsComment, type ConfigEntry, type ConfigLines } from './properties';
import { turnsOnSecurity } from './security-switches';

/** A setting that stands in a file, but does not take effect. */
export interface LostKey {
  readonly key: string;
  readonly line: number;
  /** The known key whose value has swallowed it. */
  readonly swallowedBy?: string | undefined;
  /** Its own value, if it is inside another line. It may be a secret. */
  readonly swallowedValue?: string;
  /** The line may be a comment on purpose. */
  readonly mayBeComment?: boolean;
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
      // A later `bindAddress=0.0.0.0` is the documented way to open a server.
      weakensSecurity: turnsOnSecurity(key, value) && !turnsOnSecurity(key, last.value) && !isWildcard(last.value),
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
    ...entries.map(({ key, written, line }) => ({
      owner: known.has(key) ? key : undefined,
      // The value of an unknown key is read like that of a disabled one, because the line may be prose.
      text: known.has(key) ? written : `${isMeantAsComment(key) ? '' : `${UNKNOWN_KEY}=`}${written}`,
      line,
    })),
    ...comments.map(({ text, line }) => ({ owner: undefined, text, line })),
  ];
  for (const { owner, text, line } of texts) {
    const commentStart = owner === undefined ? 0 : text.search(/\s#|$/);
    for (const { key, value, rest, isProtecting, mayBeComment } of embeddedSettings(text, commentStart, known)) {
      const spec = known.get(key);
      const inEffect = effective.get(key)?.value;
      const isSame =
        spec !== undefined &&
        meaningOf(spec, value) === (inEffect === undefined ? spec.fallback : meaningOf(spec, inEffect));
      if (mayBeComment && isSame) continue;

      const weakens = isProtecting
        ? !turnsOnSecurity(key, inEffect)
        : spec?.securitySensitive === true && inEffect === undefined && !isSame;
      const place = owner ? `the value of ${owner}` : 'the text before it';
      yield {
        key,
        line,
        swallowedBy: owner,
        swallowedValue: rest,
        mayBeComment,
        message: `${source}, line ${line}: ${key} ${mayBeComment ? 'is at the end of a comment, and has no effect' : `has become part of ${place}`}`,
        hint: mayBeComment
          ? `start a new line with ${key}, or with #${key} if it is meant as a comment`
          : `start a new line with ${key}; a backslash at the end of a line joins it with the next`,
        reportable: { kind: 'doubtful', text: 'a key has become part of the line before it', key, line },
        weakensSecurity: weakens && !mayBeComment,
      };
    }
  }
}

/** `TRUE` and `true` are the same value. */
function meaningOf(spec: KeySpec<unknown>, text: string): unknown {
  const result = spec.read(text.trim());
  return result.ok ? result.value : text;
}
