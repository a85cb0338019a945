import { fstatSync } from 'node:fs';

/** The syslog priorities of pino's levels. */
const PRIORITIES: Readonly<Record<string, number>> = { 20: 7, 30: 6, 40: 4, 50: 3, 60: 2 };

/** Whether a descriptor leads directly to systemd's journal. The variable alone may be inherited (systemd.exec(5)). */
export function isJournal(descriptor: number): boolean {
  const stream = process.env['JOURNAL_STREAM'];
  if (stream === undefined) return false;
  const { dev, ino } = fstatSync(descriptor, { bigint: true });
  return stream === `${dev}:${ino}`;
}

/** Adds the prefix from which the journal takes a log line's priority. The journal removes it (sd-daemon(3)). */
export function withPriority(json: string): string {
  const level = /^\{"level":(\d+)/.exec(json)?.[1] ?? '';
  return `<${PRIORITIES[level] ?? 6}>${json}`;
}

/** Gives plain text for stderr its priority, if stderr is the journal. */
export function markedAs(severity: 'error' | 'warning', text: string): string {
  return isJournal(2) ? text.replace(/^/gm, severity === 'error' ? '<3>' : '<4>') : text;
}
