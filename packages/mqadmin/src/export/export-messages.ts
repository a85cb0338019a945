import { requiredText, text, time } from '../cli/flags';
import { subcommand } from '../cli/subcommand';
import { inStoreOrder } from '../messages/in-store-order';
import { spansOf } from '../messages/queue-spans';
import { noteUnreadGroups } from '../messages/unread-groups';
import { fileFlag, writeMessages } from './write-messages';

/** All queues are read at once, and share this number of messages per round of pulls. */
const PULLED_MESSAGES = 1024;
const MAX_PER_PULL = 32;

/** Exports what a topic has when the command starts, oldest first. */
export const exportMessages = subcommand({
  flags: {
    topic: requiredText('-t, --topic <name>', 'topic'),
    file: fileFlag,
    begin: time('-b, --beginTimestamp <time>', 'stored since'),
    end: time('-e, --endTimestamp <time>', 'stored until'),
    tags: text('-s, --subExpression <tags>', 'only these: TagA || TagB'),
  },
  async run(context, { topic, file, tags, ...period }) {
    const { admin } = context;
    const spans = (await spansOf(admin, topic, period)).filter(({ from, to }) => from < to);
    const failed = await noteUnreadGroups(context, topic, await admin.topics.clustersOf(topic));

    const perPull = Math.min(MAX_PER_PULL, Math.ceil(PULLED_MESSAGES / spans.length));
    const queues = spans.map(({ queue, from, to }) => admin.messages.read(queue, from, to, tags, 'TAG', perPull));
    const total = tags === undefined ? spans.reduce((sum, { from, to }) => sum + to - from, 0) : undefined;
    return { ...(await writeMessages(context, inStoreOrder(queues), file, total)), failed };
  },
});
