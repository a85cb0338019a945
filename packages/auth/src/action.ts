import { Action, type ActionName } from '@batonmq/protocol';

const names = Object.keys(Action) as ActionName[];
export const EVERY_ACTION = names.reduce((all, name) => all | Action[name], 0);

/**
 * Parses an action name, ignoring case. `All` sets every bit.
 * @returns undefined for an unknown name and for `Any`, which cannot be granted
 */
export function readAction(name: string): number | undefined {
  const lower = name.trim().toLowerCase();
  if (lower === 'all') return EVERY_ACTION;
  const known = names.find((one) => one.toLowerCase() === lower);
  return known && Action[known];
}

/** Converts `Action` bits to the names that mqadmin shows; `['All']` if every bit is set. */
export function actionNames(actions: number): string[] {
  return actions === EVERY_ACTION ? ['All'] : names.filter((name) => (actions & Action[name]) !== 0);
}
