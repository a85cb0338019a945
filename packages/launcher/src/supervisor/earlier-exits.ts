import type { Host } from '@batonmq/host';

/** Environment variable in which a supervisor tells a new child how its predecessors have ended. */
const EARLIER_EXITS = 'BATONMQ_EARLIER_EXITS';
const MAX_EXITS = 100;

export const CHILD_EXITED = 'child process exited; restarting';

/** The unplanned exits of a child. Only the child answers status requests, so it must report them for `doctor`. */
export class EarlierExits {
  private exits: { readonly cause: string; readonly atMs: number }[] = [];

  /** @param cause the signal or the exit code */
  add(cause: string): void {
    this.exits = [...this.exits, { cause, atMs: performance.now() }].slice(-MAX_EXITS);
  }

  environment(): Record<string, string> {
    const ages = this.exits.map(({ cause, atMs }) => [cause, Math.round(performance.now() - atMs)]);
    return { [EARLIER_EXITS]: JSON.stringify(ages) };
  }
}

/** Call when a child starts. */
export function reportEarlierExits({ diagnostics }: Pick<Host, 'diagnostics'>, env = process.env): void {
  const exits = JSON.parse(env[EARLIER_EXITS] ?? '[]') as [cause: string, agoMs: number][];
  for (const [cause, agoMs] of exits) diagnostics.addEarlierError(CHILD_EXITED, cause, agoMs);
}
