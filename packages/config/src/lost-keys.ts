import type { ConfigWarning } from '@batonmq/host';
import { isWildcard } from './address-keys';
import { ConfigError } from './config-error';
import { gluedSetting, settingsInValue, type KnownKeys } from './embedded-settings';
import type { KeySpec } from './key-spec';
import { isMeantAsComment, type ConfigEntry, type ConfigLines } from './properties';
import { storeConfig } from './schemas';
import { turnsOnSecurity } from './security-switches';

/** A setting that stands in a file, but does not take effect. */
export interface LostKey {
  readonly key: string;
  readonly line: number;
  /** The known key whose value has swallowed it. */
  readonly swallowedBy?: string | undefined;
  /** Its own value, if it is inside another line. It may be a secret. */
  readonly swallowedValue?: string;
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

/**
 * A comment is a comment, unless it ends in a security or store setting with words glued to its front, which is what a
 * lost line break leaves. A key that another line sets, or that has its default value, loses nothing.
 * @throws ConfigError CONFIG_INVALID
 */
export function rejectGluedSettings({ entries, comments }: ConfigLines, known: KnownKeys, source: string): void {
  const keys = new Set(entries.map(({ key }) => key));
  const inValues = entries
    .filter(({ key }) => !isMeantAsComment(key))
    // The value of an unknown key may be prose too.
    .map(({ key, written, line }) => ({ line, text: known.has(key) ? splitValue(written).comment : `key=${written}` }));
  for (const { text, line } of [...comments, ...inValues]) {
    const { key = '', value = '', isProtecting } = gluedSetting(text, known) ?? {};
    const spec = known.get(key);
    if (spec === undefined || keys.has(key) || meaningOf(spec, value) === spec.fallback) continue;
    if (!isProtecting && !spec.securitySensitive && !isStoreKey(key)) continue;
    throw new ConfigError('CONFIG_INVALID', `${source}, line ${line}: ${key} has no effect after the text before it`, {
      key,
      hint: `start a new line with ${key}, or put a space before it if it is meant as a comment`,
    });
  }
}

const isStoreKey = (key: string): boolean => Object.hasOwn(storeConfig.keys, key) || /storePath|ConfigPath/i.test(key);

function splitValue(written: string): { value: string; comment: string } {
  const at = written.search(/\s#|$/);
  return { value: written.slice(0, at), comment: written.slice(at) };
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
  { entries }: ConfigLines,
  effective: ReadonlyMap<string, ConfigEntry>,
  known: KnownKeys,
  source: string,
): Generator<LostKey> {
  for (const { key: owner, written, line } of entries.filter(({ key }) => known.has(key))) {
    for (const { key, value, rest, isProtecting } of settingsInValue(splitValue(written).value, known)) {
      const spec = known.get(key);
      const inEffect = effective.get(key)?.value;
      const weakensSecurity = isProtecting
        ? !turnsOnSecurity(key, inEffect)
        : spec?.securitySensitive === true && inEffect === undefined && meaningOf(spec, value) !== spec.fallback;
      yield {
        key,
        line,
        swallowedBy: owner,
        swallowedValue: rest,
        message: `${source}, line ${line}: ${key} has become part of the value of ${owner}`,
        hint: `start a new line with ${key}; a backslash at the end of a line joins it with the next`,
        reportable: { kind: 'doubtful', text: 'a key has become part of the line before it', key, line },
        weakensSecurity,
      };
    }
  }
}

/** `TRUE` and `true` are the same value. */
function meaningOf(spec: KeySpec<unknown>, text: string): unknown {
  const result = spec.read(text.trim());
  return result.ok ? result.value : text;
}
