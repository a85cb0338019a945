// Command-line parsing for the tools. By default, the usage text is the comment at the top of the tool's file.
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';

/**
 * @template {import('node:util').ParseArgsConfig['options']} Options
 * @param {string} url the tool's `import.meta.url`
 * @param {Options} options as for `parseArgs`
 * @returns {{ [Name in keyof Options]: any }} the option values; exits with code 0 on --help and with code 2 on an
 * invalid option
 */
export function optionsOf(url, options, usage = openingComment(url)) {
  try {
    const { values } = parseArgs({ options: { ...options, help: { type: 'boolean', short: 'h' } } });
    if (!('help' in values)) return /** @type {any} */ (values);
    process.stdout.write(usage);
    process.exit(0);
  } catch (error) {
    process.stderr.write(`${error.message}\n\n${usage}`);
    process.exit(2);
  }
}

function openingComment(url) {
  const lines = readFileSync(new URL(url), 'utf8').split('\n');
  const end = lines.findIndex((line) => !line.startsWith('//'));
  return lines
    .slice(0, end)
    .map((line) => `${line.slice(3)}\n`)
    .join('');
}
