import { ClientError } from '@batonmq/admin';
import type { Damage } from '@batonmq/admin/internals';
import { brokerWait } from '../cli/broker-wait';
import { integer, requiredText, text } from '../cli/flags';
import { subcommand } from '../cli/subcommand';

const brokerAddr = requiredText('-b, --brokerAddr <address>', 'one broker, host:port');

function describe({ from, to, messages }: Damage['ranges'][number]): string[] {
  const queues = messages.map((one) => `  ${one.topic} queue ${one.queueId}: offsets ${one.from} to ${one.to - 1}`);
  return [`commit log offset ${from}, ${to - from} bytes`, ...(queues.length > 0 ? queues : ['  in no queue yet'])];
}

export const listDamage = subcommand({
  flags: { brokerAddr },
  async run({ admin }, flags) {
    const damage = await admin.brokers.damage(flags.brokerAddr);
    const lines = [
      ...damage.ranges.flatMap(describe),
      ...damage.queues.map(
        ({ topic, queueId, to }) => `compacted topic ${topic} queue ${queueId}: offsets below ${to}`,
      ),
    ];
    return { json: damage, lines: lines.length === 0 ? ['no known damage'] : lines };
  },
});

export const giveUpDamage = subcommand({
  destructive: true,
  flags: {
    brokerAddr,
    offset: integer('-o, --offset <offset>', 'a commit log offset that listDamage prints'),
    topic: text('-t, --topic <name>', 'instead of -o: a compacted topic that listDamage prints'),
    queueId: integer('-q, --queue <id>', 'with -t: its queue'),
  },
  async run(context, flags) {
    const { admin, confirmAction } = context;
    const { offset, topic, queueId } = flags;
    const queue = topic === undefined || queueId === undefined ? undefined : { topic, queueId };
    const what = offset ?? queue;
    if (what === undefined || (offset !== undefined && (topic ?? queueId) !== undefined)) {
      throw new ClientError('BAD_OPTION', 'either -o, --offset, or both -t, --topic and -q, --queue are needed');
    }
    const [place, kept] =
      queue === undefined
        ? [`at commit log offset ${offset}`, 'cut-tail/damaged/']
        : [`in queue ${queueId} of ${topic}`, `compaction/compactionLog/${topic}/${queueId}/damaged/`];
    await brokerWait(context).forAddress(flags.brokerAddr);
    await confirmAction(`lose the damaged messages ${place} of ${flags.brokerAddr}`);
    await admin.brokers.giveUpDamage(flags.brokerAddr, what);
    return { json: flags, lines: [`gave up the damaged messages ${place}; their bytes are in ${kept}`] };
  },
});
