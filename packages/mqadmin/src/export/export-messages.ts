import { requiredText, text, time } from '../cli/flags';
import { inStoreOrder } from '../messages/in-store-order';
import { failingIfExpired, readSpan, spansOf } from '../messages/queue-spans';
import { outputFlags, writeMessages } from './write-messages';
import { topicReading } from '../messages/unread-groups';

/** All queues are read at once, and share this number of messages per round of pulls. */
const PULLED_MESSAGES = 1024;
const MAX_PER_PULL = 32;

/** Exports what a topic has when the command starts, oldest first. */
export const exportMessages = topicReading({
  flags: {
    topic: requiredText('-t, --topic <name>', 'topic'),
    ...outputFlags,
    begin: time('-b, --beginTimestamp <time>', 'stored since'),
    end: time('-e, --endTimestamp <time>', 'stored until'),
    tags: text('-s, --subExpression <tags>', 'only these: TagA || TagB'),
  },
  topicOf: ({ topic }) => topic,
  async run(context, { topic, file, overwrite, tags, ...period }) {
    const { admin } = context;
    const spans = (await spansOf(admin, topic, period)).filter(({ from, to }) => from < to);

    const perPull = Math.min(MAX_PER_PULL, Math.ceil(PULLED_MESSAGES / spans.length));
    const messages = failingIfExpired((onExpired) =>
      inStoreOrder(spans.map((span) => readSpan(admin, span, tags, perPull, onExpired))),
    );
    const total = tags === undefined ? spans.reduce((sum, { from, to }) => sum + to - from, 0) : undefined;
    return writeMessages(context, messages, { file, overwrite }, total);
  },
});
