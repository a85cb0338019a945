import { readFileSync } from 'node:fs';
import { format } from 'oxfmt';

/** The API of oxfmt does not look for a configuration. */
const options = JSON.parse(readFileSync(new URL('../../.oxfmtrc.json', import.meta.url), 'utf8'));

/**
 * Formats generated text with the workspace's options, except for the overrides for single files.
 * @param {string} path its extension selects the language
 * @throws Error if the text has a syntax error
 */
export async function formatted(path, text) {
  const { code, errors } = await format(path, text, options);
  if (errors.length > 0) throw new Error(`cannot format ${path}: ${errors[0].message}`);
  return code;
}
