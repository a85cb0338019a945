import { trueOrFalse } from '../cli/flags';
import { outputFlags, writeMessages } from '../export/write-messages';
import { topicReading } from '../messages/unread-groups';
import { lettersView, readSelected, selectionFlags } from './selection';

export const listDeadLetters = topicReading({
  flags: {
    ...selectionFlags,
    withBody: trueOrFalse('-d, --printBody <true|false>', 'with their bodies (default: true)'),
  },
  topicOf: ({ group }) => `%DLQ%${group}`,
  run: async ({ admin }, options) => lettersView(readSelected(admin, options), options.withBody ?? true),
});

export const exportDeadLetters = topicReading({
  flags: { ...selectionFlags, ...outputFlags },
  topicOf: ({ group }) => `%DLQ%${group}`,
  run: (context, options) => writeMessages(context, readSelected(context.admin, options), options),
});
