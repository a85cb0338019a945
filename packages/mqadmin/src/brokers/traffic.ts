import { emptyWithoutBrokers } from '../cli/absence';
import { clusterQuery } from '../cli/cluster-query';
import { flag, requiredText, text } from '../cli/flags';
import { subcommand } from '../cli/subcommand';
import { versionText } from '../output/version';
import { table, timeText } from '../output/view';

export const producer = subcommand({
  flags: { broker: requiredText('-b, --broker <address>', 'broker') },
  async run({ admin }, { broker }) {
    const groups = await admin.brokers.producers(broker);
    const rows = Object.entries(groups).flatMap(([group, members]) => members.map((member) => ({ group, ...member })));
    return table(rows, {
      '#Group': ({ group }) => group,
      '#ClientId': (row) => row.clientId,
      '#ClientAddr': (row) => row.remoteIP.replace(/^\//, ''),
      '#Language': (row) => row.language,
      '#Version': (row) => versionText(row.version),
      '#Last Seen': (row) => timeText(row.lastUpdateTimestamp),
    });
  },
});

export const statsAll = clusterQuery({
  flags: {
    active: flag('-a, --activeTopic', 'only topics with traffic today'),
    topic: text('-t, --topic <name>', 'one topic'),
  },
  async run(context, { active, topic }) {
    const rows = await emptyWithoutBrokers(context, topic, context.admin.traffic({ topic, active }));
    return table(rows, {
      '#Topic': (row) => row.topic,
      '#Consumer Group': ({ group }) => group ?? '',
      '#Accumulation': ({ lag }) => lag,
      '#InTPS': ({ sent }) => sent.tps.toFixed(2),
      '#OutTPS': ({ got }) => got?.tps.toFixed(2),
      '#InMsg24Hour': ({ sent }) => sent.today,
      '#OutMsg24Hour': ({ got }) => got?.today ?? 'NO_CONSUMER',
    });
  },
});
