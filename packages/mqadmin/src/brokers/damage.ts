import { ClientError } from '@batonmq/admin';
import { KEPT_FILES, type Damage } from '@batonmq/admin/internals';
import { brokerWait } from '../cli/broker-wait';
import { integer, requiredText, text } from '../cli/flags';
import { printedCommand } from '../cli/printed-command';
import { subcommand, type Context } from '../cli/subcommand';

const brokerAddr = requiredText('-b, --brokerAddr <address>', 'one broker, host:port');

function describe({ from, to, messages }: Damage['ranges'][number]): string[] {
  const queues = messages.map((one) => `  ${one.topic} queue ${one.queueId}: offsets ${one.from} to ${one.to - 1}`);
  return [`commit log offset ${from}, ${to - from} bytes`, ...(queues.length > 0 ? queues : ['  in no queue yet'])];
}

function describeQueue(context: Context, address: string, { topic, queueId, to }: Damage['queues'][number]): string {
  if (topic !== KEPT_FILES) return `compacted topic ${topic} queue ${queueId}: offsets below ${to}`;
  const command = printedCommand(context, 'giveUpDamage', '-b', address, '-t', topic, '-q', String(queueId));
  return `kept files: some messages below commit log offset ${to}; to give them up: ${command}`;
}

export const listDamage = subcommand({
  flags: { brokerAddr },
  async run(context, flags) {
    const damage = await context.admin.brokers.damage(flags.brokerAddr);
    const lines = [
      ...damage.ranges.flatMap(describe),
      ...damage.queues.map((queue) => describeQueue(context, flags.brokerAddr, queue)),
    ];
    return { json: damage, lines: lines.length === 0 ? ['no known damage'] : lines };
  },
});

export const giveUpDamage = subcommand({
  destructive: true,
  flags: {
    brokerAddr,
    offset: integer('-o, --offset <offset>', 'a commit log offset that listDamage prints'),
    topic: text('-t, --topic <name>', `instead of -o: a compacted topic that listDamage prints, or ${KEPT_FILES}`),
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
    const [place, kept] = placeOf(what);
    await brokerWait(context).forAddress(flags.brokerAddr);
    await confirmAction(`lose the damaged messages ${place} of ${flags.brokerAddr}`);
    await admin.brokers.giveUpDamage(flags.brokerAddr, what);
    const remains = kept === undefined ? '' : `; their bytes are in ${kept}`;
    return { json: flags, lines: [`gave up the damaged messages ${place}${remains}`] };
  },
});

/** @returns where the messages are, and the directory to which the broker moves their bytes, if it does */
function placeOf(what: number | { topic: string; queueId: number }): [place: string, directory?: string] {
  if (typeof what === 'number') return [`at commit log offset ${what}`, 'cut-tail/damaged/'];
  const { topic, queueId } = what;
  if (topic === KEPT_FILES) return ['in the kept files'];
  return [`in queue ${queueId} of ${topic}`, `compaction/compactionLog/${topic}/${queueId}/damaged/`];
}
