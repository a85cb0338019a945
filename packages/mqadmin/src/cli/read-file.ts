import { readFileSync } from 'node:fs';
import { ClientError } from '@batonmq/admin';
import { textOf } from '@batonmq/host';
import type { Context } from './subcommand';

// oxlint-disable-next-line typescript/no-require-imports -- the schemas are slow to load, and rarely needed
const config = (): typeof import('@batonmq/config') => require('@batonmq/config');

/** Reads the file that a flag names. @throws ClientError BAD_OPTION */
export function readFile(file: string): string {
  try {
    return config().readValidText({ readAll: (path) => readFileSync(path) }, file);
  } catch (cause) {
    throw new ClientError('BAD_OPTION', textOf(cause), { cause });
  }
}

/**
 * Reads a JSON list of objects, and reports their unknown keys, which a broker would ignore.
 * @param known the keys of an object; the first is its name, and is required
 * @throws ClientError BAD_OPTION, also for a misspelt key, whose setting would get its default
 */
export function readList<T>({ printNote }: Pick<Context, 'printNote'>, file: string, known: readonly string[]): T[] {
  const [name = ''] = known;
  const value = parseJson(readFile(file), file);
  const items: unknown[] = Array.isArray(value) ? value : [];
  const odd = items.findIndex((item) => typeof (item as Record<string, unknown> | null)?.[name] !== 'string');
  if (items.length === 0 || odd >= 0) {
    throw new ClientError(
      'BAD_OPTION',
      `${file}: expected a list of objects with ${name}${odd >= 0 ? `; item ${odd} has none` : ''}`,
    );
  }

  for (const key of new Set(items.flatMap((item) => Object.keys(item as object)))) {
    if (known.includes(key)) continue;
    const nearest = config().nearestKey(key, known);
    const problem = `unknown key ${JSON.stringify(key)} in ${file}`;
    if (nearest !== undefined) throw new ClientError('BAD_OPTION', problem, { hint: `did you mean ${nearest}?` });
    printNote(`${problem} is ignored`);
  }
  for (const item of items) checkCounts(item as Record<string, unknown>, name, file);
  return items as T[];
}

/** A broker would replace `null` by its default, and the checks of queue counts would compute with other text. */
function checkCounts(item: Readonly<Record<string, unknown>>, name: string, file: string): void {
  for (const key of ['readQueueNums', 'writeQueueNums', 'perm']) {
    const found = JSON.stringify(item[key]);
    if (!(key in item) || /^"?-?\d+"?$/.test(found)) continue;
    throw new ClientError(
      'BAD_OPTION',
      `${file}: ${key} of ${String(item[name])}: expected an integer, found ${found}`,
      {
        hint: 'write a number, or leave the key out',
      },
    );
  }
}

function parseJson(text: string, file: string): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    const hint = config().fullWidthHint(text);
    throw new ClientError('BAD_OPTION', `${file} cannot be read as JSON: ${textOf(cause)}`, { cause, hint });
  }
}
