import { ClientError } from '@batonmq/admin';
import { DLQ_PREFIX, isUnsupported } from '@batonmq/admin/internals';
import { brokerWait } from '../cli/broker-wait';
import { requiredText, text } from '../cli/flags';
import { subcommand } from '../cli/subcommand';
import { done } from '../output/view';

type Whose = { topic: string; group: string | undefined } | { pending: string };

/** Acts on one replica group, because the disks of the others may have room. */
export const giveUpMessages = subcommand({
  destructive: true,
  flags: {
    broker: requiredText('-b, --brokerName <name>', 'the replica group, or host:port of its master'),
    topic: text('-t, --topic <name>', 'the topic, a dead-letter topic, or %LMQ% for all LMQs'),
    group: text('-g, --group <name>', 'the consumer group (default: the messages that wait without one)'),
    pending: text('--pending <kind>', "instead of -t: a kind of the broker's own work, as doctor names it"),
  },
  async run(context, { broker, ...options }) {
    const { admin, confirmAction } = context;
    const whose = whoseOf(options);
    const isAddress = broker.includes(':');
    const wait = brokerWait(context);
    await (isAddress ? wait.forAddress(broker, { needsMaster: true }) : wait.forRegistration({ brokerName: broker }));
    const masters = await admin.brokers.masters(isAddress ? { address: broker } : { brokerName: broker });
    const what = `${describe(whose)} at ${broker}`;
    await confirmAction(`give up ${what}`);
    for (const { address } of masters) {
      await admin.brokers.giveUpMessages(address, whose).catch((cause: unknown) => {
        if (!isUnsupported(cause)) throw cause;
        throw new ClientError('REQUEST_FAILED', `${address} is RocketMQ or an earlier release, and cannot do that`, {
          hint: "upgrade it, or move the group's offsets with resetOffsetByTime -b",
          cause,
        });
      });
    }
    const later = 'pending' in whose ? '' : '; so do later ones, until that reader reads again';
    return done([`gave up ${what}`, `they stay until they expire or the disk needs their space${later}`]);
  },
});

function whoseOf({ topic, group, pending }: Record<'topic' | 'group' | 'pending', string | undefined>): Whose {
  // An empty variable in a script must not give up somebody else's messages.
  if (group === '') throw new ClientError('BAD_OPTION', 'expected the name of a group after -g, found an empty text');
  if (topic !== undefined && pending === undefined) return { topic, group };
  if (pending !== undefined && topic === undefined && group === undefined) return { pending };
  throw new ClientError('BAD_OPTION', 'expected either -t, with or without -g, or --pending');
}

function describe(whose: Whose): string {
  if ('pending' in whose) return `the pending ${whose.pending.replaceAll('-', ' ')}`;
  const { topic, group } = whose;
  if (group !== undefined) return `the unread messages of the group ${group} in ${topic}`;
  return topic.startsWith(DLQ_PREFIX)
    ? `the letters of ${topic}`
    : `the messages of ${topic} that wait for a first group`;
}
