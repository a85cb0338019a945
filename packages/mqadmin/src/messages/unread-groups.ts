import { ClientError } from '@batonmq/admin';
import { unreadGroups } from '@batonmq/admin/internals';
import { codeOf, textOf } from '@batonmq/host';
import type { Flags, ValuesOf } from '../cli/flags';
import { silentControllers } from '../cli/silent-controllers';
import type { Subcommand } from '../cli/subcommand';

interface TopicReading<F extends Flags> extends Subcommand<F> {
  /** The topic whose replica groups must all be read; undefined if the options select one of them. */
  topicOf(options: ValuesOf<F>): string | undefined;
  /** Whether it looks for one thing, so that a result is complete. Default: false. */
  readonly isLookup?: boolean;
}

/** A subcommand that reads a whole topic. It shows what it can reach, and fails with the names of the other groups. */
export const topicReading = <F extends Flags>(command: TopicReading<F>): Subcommand<F> => ({
  ...command,
  async run(context, options) {
    const topic = command.topicOf(options);
    if (topic === undefined) return command.run(context, options);
    const noteUnread = async (): Promise<boolean> => {
      const { missed, problem } = await unreadGroups(context.admin, topic);
      if (problem !== undefined) context.printNote(silentControllers(problem));
      if (missed.length === 0) return problem !== undefined;
      context.printNote(
        `mqadmin: any messages on ${missed.join(', ')} are missing: no master is registered (repeat the command when there is one)`,
      );
      return true;
    };

    // This precedes the read, so that a group which returns in between is not taken for read.
    const isPartial = command.isLookup !== true && (await noteUnread());
    try {
      const view = await command.run(context, options);
      return isPartial ? { ...view, failed: true } : view;
    } catch (cause) {
      const mayExist = codeOf(cause) === 'NOT_FOUND' && (command.isLookup ? await noteUnread() : isPartial);
      throw mayExist ? new ClientError('REQUEST_FAILED', `on the running brokers, ${textOf(cause)}`, { cause }) : cause;
    }
  },
});
