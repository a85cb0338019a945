import { ClientError, type DeadLetter, type HandlingOptions } from '@batonmq/admin';
import { UnmatchedIds, hasCondition } from '@batonmq/admin/internals';
import type { ChangeView } from '../cli/absence';
import { clusterChange } from '../cli/cluster-change';
import { flag, text } from '../cli/flags';
import { interruptible } from '../cli/interruptible';
import type { Context } from '../cli/subcommand';
import { withAdvice } from '../cli/with-advice';
import { appendDurably } from '../export/message-file';
import { counted } from '../output/counted';
import { done, type StreamedView } from '../output/view';
import {
  clustersOfGroup,
  lettersView,
  readMatching,
  readSelected,
  requireGroup,
  requireMatched,
  selectionFlags,
  selectionOf,
  type Selected,
} from './selection';

export const redriveDeadLetters = clusterChange({
  flags: {
    ...selectionFlags,
    topic: text(
      '-t, --topic <name>',
      "publish to this topic, for all its groups (default: only this group's consumers)",
    ),
  },
  destructive: true,
  defaultClusters: ({ admin }, { group }) => clustersOfGroup(admin, group),
  async run(context, options, missed) {
    if (context.isDryRun) return preview(context, options, 'redrive');
    const { group, topic } = options;
    return handle(context, options, missed, 'redrove', (handling) =>
      context.admin.deadLetters.redrive(group, { ...handling, topic }),
    );
  },
});

export const discardDeadLetters = clusterChange({
  flags: {
    ...selectionFlags,
    all: flag('--all', 'needed to discard without a condition'),
    file: text('-f, --file <file>', 'first add each letter to this file, which importMessages reads'),
  },
  destructive: true,
  checkOptions(options) {
    if (options.all || hasCondition(selectionOf(options))) return;
    throw new ClientError('BAD_OPTION', 'expected a selection with -i, -k, -r, -b or -e', {
      hint: 'to discard every waiting letter, pass --all',
    });
  },
  defaultClusters: ({ admin }, { group }) => clustersOfGroup(admin, group),
  async run(context, options, missed) {
    if (context.isDryRun) return preview(context, options, 'discard');
    const { admin } = context;
    const { group, file } = options;
    const save =
      file === undefined ? undefined : (letters: readonly DeadLetter[]): Promise<void> => appendDurably(file, letters);
    let max = 0;
    let endMs = 0;
    // Like a redrive, it handles the ids that match, so that it can be repeated after an interruption.
    for await (const { deadSinceMs } of readMatching(admin, options)) {
      max++;
      endMs = Math.max(endMs, deadSinceMs);
      context.progress.show(() => `${max} dead letters selected`);
    }
    if (max === 0) return handle(context, options, missed, 'discarded', () => Promise.resolve(0));

    await context.confirmAction(`discard ${counted(max, 'dead letter')} of the group ${group}`);
    // Letters that arrive during the prompt were not confirmed.
    return handle(context, options, missed, 'discarded', (handling) =>
      admin.deadLetters.discard(group, { ...handling, max, endMs, save }),
    );
  },
});

const preview = ({ admin }: Context, options: Selected, verb: string): StreamedView =>
  lettersView(readSelected(admin, options), false, `would ${verb} `);

async function handle(
  { admin, progress, printNote }: Context,
  options: Selected,
  missed: readonly string[],
  verb: string,
  work: (handling: HandlingOptions) => Promise<number>,
): Promise<ChangeView> {
  const { group, max } = options;
  let handled = 0;
  const summary = (): string => `${verb} ${counted(handled, 'dead letter')} of the group ${group}`;
  const unmatched = new UnmatchedIds(options.ids);
  const onProgress = (count: number, letters: readonly DeadLetter[]): void => {
    for (const letter of letters) unmatched.found(letter);
    handled = count;
    progress.show(summary);
  };
  const onWait = (): void => printNote(`mqadmin: waiting for another redrive or discard of the group ${group}`);
  try {
    handled = await interruptible((signal) => work({ ...selectionOf(options), max, signal, onProgress, onWait }));
  } catch (error) {
    throw withAdvice(error, `${summary()} before that; no other letter is lost, so the command can be repeated`);
  }

  if (handled === 0) await requireGroup(admin, group);
  const remaining = await admin.deadLetters.count(group);
  const where = missed.length > 0 ? ' on the running brokers' : '';
  const line = `${summary()}; ${remaining} remain${where}`;
  try {
    if (handled !== max) requireMatched(group, unmatched);
  } catch (error) {
    throw withAdvice(error, line);
  }
  return { ...done([line], { done: [line], handled, remaining }), isAboutAllGroups: true };
}
