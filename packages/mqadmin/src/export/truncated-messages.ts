import { join, resolve } from 'node:path';
import { truncatedMessages } from '@batonmq/broker-store';
import { ClientError, type Delivery } from '@batonmq/admin';
import { readDeliveries } from '@batonmq/admin/internals';
import { nodeHost, silentLog } from '@batonmq/host';
import { flag, requiredText, text } from '../cli/flags';
import { subcommand, type Context } from '../cli/subcommand';
import { outputFlags, writeMessages } from './write-messages';

/** The commit log may be in another directory, and a partial copy of a store may have only `cut-tail`. */
const STORE_ENTRIES = ['commitlog', 'config/topics.json', 'cut-tail'];

/**
 * Exports the messages that a broker truncated and saved in `cut-tail` because a new master lacked them. Must run on
 * that broker's machine.
 */
export const exportTruncatedMessages = subcommand({
  flags: {
    store: requiredText('<directory>', 'storePathRootDir of the broker, which may be running'),
    topic: text('-t, --topic <name>', 'only messages of this topic'),
    missing: flag('-m, --missing', 'skip messages that the cluster has, for example from a retried send'),
    ...outputFlags,
  },
  async run(context, { store, topic, missing, ...output }) {
    const host = nodeHost(silentLog);
    const root = resolve(store);
    // In any other directory, an empty result would read as if nothing had been lost.
    if (!STORE_ENTRIES.some((name) => host.files.stat(join(root, name)) !== undefined)) {
      throw new ClientError('NOT_FOUND', `there is no store in ${root}`, {
        hint: "name the broker's storePathRootDir",
      });
    }

    async function* selected(): AsyncGenerator<Delivery> {
      for (const record of truncatedMessages(host, root)) {
        for (const message of readDeliveries(record, '', host.compression)) {
          if (topic !== undefined && !isOf(topic, message)) continue;
          if (!missing || !(await isThere(context.admin, message))) yield message;
        }
      }
    }
    return writeMessages(context, selected(), output);
  },
});

/** Delayed and half messages are stored in a system topic, with their destination in REAL_TOPIC. */
const isOf = (topic: string, message: Delivery): boolean =>
  message.topic === topic || message.properties.get('REAL_TOPIC') === topic;

/** A retry may have stored the message on the new master. */
async function isThere(admin: Context['admin'], { topic, properties, messageId }: Delivery): Promise<boolean> {
  if (messageId === '') return false;
  try {
    return (await admin.messages.byMessageId(properties.get('REAL_TOPIC') ?? topic, messageId)).length > 0;
  } catch (error) {
    if (error instanceof ClientError && (error.code === 'NO_ROUTE' || error.code === 'NOT_FOUND')) return false;
    throw error;
  }
}
