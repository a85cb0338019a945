import type { ConfigWarning, LogSummary } from '@batonmq/host';
import { FINDING_KINDS } from './finding-kinds';
import { REMEDY_COMMANDS, commandLine } from './remedy-commands';
import type { Snapshot } from './snapshot';

type Kinds = typeof FINDING_KINDS;
type Commands = typeof REMEDY_COMMANDS;

/** What a server has reported, in its own words. */
export type Quotation =
  | { readonly address: string; readonly setting: ConfigWarning }
  | { readonly address: string; readonly logged: LogSummary };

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
  /** The anchor of the section in docs/operations/troubleshooting.md. */
  readonly section: string;
  /** The problem, followed by its `symptoms`. */
  readonly what: string;
  readonly why: string;
  /** How to fix it, with a command if there is one. */
  readonly remedy: string;
  /** The arguments of each `mqadmin` command in `remedy`. Its text says when a command applies, and what it loses. */
  readonly commands: readonly (readonly string[])[];
  /** What clients notice of this problem. A symptom without a known cause is a finding of its own. */
  readonly symptoms: readonly Finding[];
  /** Up to five configuration warnings and recent log entries of the servers concerned. Empty for a warning. */
  readonly evidence: readonly string[];
  /** The parts of each line of `evidence`, for other languages. */
  readonly quotations: readonly Quotation[];
  /** The values in the texts. `address` is a broker's, `name` a replica group's, and `group` a consumer group's. */
  readonly values: Readonly<Record<string, string | number>>;
  /** Keys of findings that would only repeat this one, and are not reported. */
  readonly explains: readonly string[];
}

export type Check = (cluster: Snapshot) => Finding[];

const SEVERITIES: readonly Finding['severity'][] = ['critical', 'major', 'minor'];

export const bySeverity = (a: Finding, b: Finding): number =>
  SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity);

type Placeholders<Text> = Text extends `${string}{${infer Name}}${infer Rest}`
  ? (Name extends `${infer Count}|${string}` ? Count : Name) | Placeholders<Rest>
  : never;
type ValueNames<Name> = Name extends keyof Commands ? Placeholders<Commands[Name]> : Name;

/** A missing value does not compile. */
export function finding<Kind extends keyof Kinds>(
  kind: Kind,
  key: string,
  given: Record<ValueNames<Placeholders<Kinds[Kind]['what' | 'why' | 'remedy']>>, string | number>,
  explains: readonly string[] = [],
): Finding {
  const { severity, section, what, why, remedy } = FINDING_KINDS[kind];
  const values: Record<string, string | number> = { ...given };
  const fill = (text: string): string =>
    text.replace(/\{(\$?\w+)(?:\|([\w ]+)\|([\w ]+))?\}/g, (_, name: string, one?: string, many?: string) =>
      String((values[name] === 1 ? one : many) ?? values[name]),
    );

  const commands: string[][] = [];
  for (const name of remedy.match(/\$\w+/g) ?? []) {
    const command = REMEDY_COMMANDS[name as keyof Commands].split(' ').map(fill);
    commands.push(command);
    values[name] = commandLine(command);
  }

  return {
    key,
    kind,
    severity,
    section,
    what: fill(what),
    why: fill(why),
    remedy: fill(remedy),
    commands,
    symptoms: [],
    evidence: [],
    quotations: [],
    values,
    explains,
  };
}
