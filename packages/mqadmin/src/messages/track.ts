import type { Admin, Delivery, MessageTrack, Whereabouts } from '@batonmq/admin';
import { isHeldFor, messageJson } from '@batonmq/admin/internals';
import { textOf } from '@batonmq/host';
import { messagesView } from '../output/message';
import { table, timeText, type View } from '../output/view';

function reasonText({ explanation, attempt, dueMs, detail }: Whereabouts): string {
  const parts = [
    explanation,
    attempt && `Attempt ${attempt}.`,
    dueMs && `Due at ${timeText(dueMs)}.`,
    detail && JSON.stringify(detail),
  ];
  return parts.filter(Boolean).join(' ');
}

function trackLines({ held, groups, groupCount, unreachable }: MessageTrack): string[] {
  const rows = table(groups, {
    '#Consumer Group': ({ group }) => group,
    '#State': ({ state }) => state,
    '#Reason': reasonText,
  });
  const lines = groups.length > 0 ? [...rows.lines] : ['No group consumes this topic.'];
  if (held !== undefined) lines.unshift(`The message is not in its topic. ${reasonText(held)}`);
  if (groupCount > groups.length) lines.push(`${groupCount - groups.length} more groups are not shown.`);
  if (unreachable.length > 0) lines.push(`No response from ${unreachable.join(', ')}.`);
  return lines;
}

/** Shows messages, each with its state in every consumer group. A message is shown even if that cannot be read. */
export async function trackedView(
  admin: Admin,
  topic: string,
  messages: readonly Delivery[],
  format?: string,
): Promise<View> {
  const json = [];
  const lines = [];
  for (const message of messages) {
    // An offset id can name a message of any topic.
    const own = topic.startsWith('%') || isHeldFor(message, topic) ? topic : message.topic;
    const track = await admin.track(own, message).catch((error: unknown) => ({ problem: textOf(error) }));
    json.push({ ...messageJson(message), track });
    lines.push('', ...messagesView([message], format).lines, '');
    if ('problem' in track) lines.push(`Its consumption is unknown: ${track.problem}`);
    else for (const line of trackLines(track)) lines.push(line);
  }
  return { json, lines: lines.slice(1) };
}
