import type { GroupRetention, Retention } from '@batonmq/admin';
import { RESERVE_TIME, USUAL_RESERVED_HOURS } from '@batonmq/admin/internals';
import { clusterQuery } from '../cli/cluster-query';
import { text } from '../cli/flags';
import { printedCommand } from '../cli/printed-command';
import type { Context } from '../cli/subcommand';
import { bytesText } from '../output/bytes-text';
import { counted } from '../output/counted';
import { table, timeText } from '../output/view';
import { groupOrCluster, groupSelectorOf } from './selection';

/** Exits with 1 if the retention of a replica group is unknown. */
export const retention = clusterQuery({
  flags: {
    topic: text('-t, --topic <name>', 'one topic (default: the largest, and all with a reserve.time)'),
    ...groupOrCluster,
  },
  async run(context, { topic, ...where }) {
    const groups = await context.admin.retention.list(groupSelectorOf(where), topic);
    const sections = groups.map((group) => [
      ...describe(group),
      ...(topic === undefined ? [] : howToChange(context, group, topic)),
    ]);
    return {
      json: groups,
      lines: sections.flatMap((lines, at) => (at === 0 ? lines : ['', ...lines])),
      failed: groups.some((group) => group.retention === undefined),
    };
  },
});

function describe({ brokerName, address, retention: found, problem }: GroupRetention): string[] {
  const name = brokerName === '' ? address : `${brokerName} (${address})`;
  if (found === undefined) return [`${name}: unknown: ${problem}`];

  const { keepsFiles, hasTieredStorage, brokerHours, logBytes, keptBytes, keptFileCount, topics, omitted } = found;
  const keeping = keepsFiles
    ? 'keeps files'
    : `does not keep files${hasTieredStorage ? ': it has tiered storage' : ''}`;
  const usual = `${USUAL_RESERVED_HOURS} h, and longer for unread messages`;
  const { lines } = table(topics, {
    '#Topic': (row) => row.topic,
    '#Retention': (row) => hoursText(found, row.reserveHours),
    '#Oldest Message': (row) => timeText(row.oldestMs ?? 0),
    '#Log (estimate)': (row) => bytesText(row.logBytes),
    '#Kept Files': (row) => bytesText(row.keptBytes),
  });
  return [
    `${name} ${keeping}`,
    `broker's retention: ${brokerHours === undefined ? usual : `${brokerHours} h`}`,
    `commit log: ${bytesText(logBytes)}; kept files: ${bytesText(keptBytes)} in ${counted(keptFileCount, 'file')}`,
    ...lines,
    ...(omitted > 0 ? [`not shown: ${counted(omitted, 'smaller topic')}`] : []),
  ];
}

function hoursText({ keepsFiles }: Retention, hours: number | undefined): string {
  if (hours === undefined) return "broker's";
  return keepsFiles ? `${hours} h` : `broker's (${hours} h is ignored)`;
}

/** The command names one broker, because with `-c` it would create the topic in replica groups that lack it. */
function howToChange(context: Context, { address, retention: found }: GroupRetention, topic: string): string[] {
  if (found === undefined) return [];
  if (found.hasTieredStorage) return ['all topics stay in the bucket for tieredStoreFileReservedTime'];
  const change = printedCommand(context, 'updateTopic', '-b', address, '-t', topic, '-a', `+${RESERVE_TIME}=HOURS`);
  const first = `a topic's own retention first needs: ${printedCommand(context, 'keepFiles', '-b', address)}`;
  return [...(found.keepsFiles ? [] : [first]), `to change the retention: ${change}`];
}
