import { FINDING_KINDS } from './finding-kinds';
import type { Snapshot } from './snapshot';

type Kinds = typeof FINDING_KINDS;

/** A problem found by a check: description, impact and remedy. */
export interface Finding {
  /** Identifies the problem across snapshots. */
  readonly key: string;
  readonly kind: keyof Kinds;
  /**
   * - critical: clients fail now, or a failover would fail or lose messages.
   * - major: the cluster has less redundancy or capacity than it should.
   * - minor: needs attention, but not at once.
   */
  readonly severity: 'critical' | 'major' | 'minor';
  /** The anchor of the section in docs/troubleshooting.md. */
  readonly section: string;
  readonly what: string;
  readonly why: string;
  /** How to fix it, with a command if there is one. */
  readonly remedy: string;
  /** The values in the texts. `address` is a broker's, `name` a replica group's, and `group` a consumer group's. */
  readonly values: Readonly<Record<string, string | number>>;
  /** Keys of findings that are only symptoms of this one, and are not reported. */
  readonly explains: readonly string[];
}

export type Check = (cluster: Snapshot) => Finding[];

type Placeholders<Text> = Text extends `${string}{${infer Name}}${infer Rest}`
  ? (Name extends `${infer Count}|${string}` ? Count : Name) | Placeholders<Rest>
  : never;

/** A missing value does not compile. */
export function finding<Kind extends keyof Kinds>(
  kind: Kind,
  key: string,
  given: Record<Placeholders<Kinds[Kind]['what' | 'why' | 'remedy']>, string | number>,
  explains: readonly string[] = [],
): Finding {
  const { severity, section, what, why, remedy } = FINDING_KINDS[kind];
  const values: Finding['values'] = given;
  const fill = (text: string): string =>
    text.replace(/\{(\w+)(?:\|(\w+)\|(\w+))?\}/g, (_, name: string, one?: string, many?: string) =>
      String((values[name] === 1 ? one : many) ?? values[name]),
    );
  return { key, kind, severity, section, what: fill(what), why: fill(why), remedy: fill(remedy), values, explains };
}
