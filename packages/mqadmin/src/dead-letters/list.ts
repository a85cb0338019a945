import { trueOrFalse } from '../cli/flags';
import { subcommand, type Context } from '../cli/subcommand';
import { checkIsUnused } from '../export/message-file';
import { fileFlag, writeMessages } from '../export/write-messages';
import { noteUnreadGroups } from '../messages/unread-groups';
import { clustersOfGroup, lettersView, readSelected, selectionFlags } from './selection';

const missesGroups = async (context: Context, group: string): Promise<boolean> =>
  noteUnreadGroups(context, `%DLQ%${group}`, await clustersOfGroup(context.admin, group));

export const listDeadLetters = subcommand({
  flags: {
    ...selectionFlags,
    withBody: trueOrFalse('-d, --printBody <true|false>', 'with their bodies (default: true)'),
  },
  async run(context, options) {
    const failed = await missesGroups(context, options.group);
    return { ...lettersView(readSelected(context.admin, options), options.withBody ?? true), failed };
  },
});

export const exportDeadLetters = subcommand({
  flags: { ...selectionFlags, file: fileFlag },
  async run(context, options) {
    const hint =
      'it may have the only copy of discarded letters: name another file, or add to it with discardDeadLetters -f';
    if (options.file !== undefined) checkIsUnused(options.file, hint);
    const failed = await missesGroups(context, options.group);
    return { ...(await writeMessages(context, readSelected(context.admin, options), options.file)), failed };
  },
});
