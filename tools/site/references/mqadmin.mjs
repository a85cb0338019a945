import { commandRegistry, unsupportedCommands } from '../../../packages/mqadmin/dist/cli/command-registry.js';
import { code, page, plain, sentence, table } from './markdown.mjs';

/** Every subcommand with its options, from the definitions that `mqadmin help` prints. */
export const mqadminReference = () =>
  page(
    '# mqadmin commands',
    'Generated from the definitions of the subcommands. Each also takes the [common options](/packages/mqadmin/index.html#for-all-subcommands), such as `-n` and `--json`.',
    'A command [exits with 0](/packages/mqadmin/index.html#exit-codes) if the requested state holds. An empty list is an answer, and so is the deletion of something absent. A denial, a rejection, a partial change and a query for a named thing that is missing are failures. A change waits up to 15 s for a broker that is starting or not yet registered.',
    Object.entries(commandRegistry).map(([subject, entries]) => [`## ${subject}`, entries.map(describe)]),
    '## Unsupported subcommands',
    table(
      ['Subcommand', 'Reason'],
      Object.entries(unsupportedCommands).map(([name, reason]) => [code(name), plain(reason)]),
    ),
  );

function describe({ name, description, load }) {
  const { flags, destructive, mayBeDestructive } = load();
  const options = Object.values(flags);
  const required = options.filter((flag) => flag.required).map(({ definition }) => definition.replace(/, --\S+/, ''));
  return [
    `### ${name}`,
    sentence(description) +
      (destructive || mayBeDestructive ? ' Asks for confirmation; takes `--dry-run` and `--yes`.' : ''),
    `\`\`\`\n${['mqadmin', name, ...required, '[options]'].join(' ')}\n\`\`\``,
    options.length > 0 &&
      table(
        ['Option', 'Meaning'],
        options.map((flag) => [code(flag.definition), plain(flag.description) + (flag.required ? ' (required)' : '')]),
      ),
  ];
}
