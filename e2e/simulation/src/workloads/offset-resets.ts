import { operators } from '@batonmq/broker';
import { RequestCode } from '@batonmq/remoting';
import { popMessages } from '../clients/pop-consumer';
import { expectOk, type Reply } from '../clients/wire-client';
import { UNSPECIFIED, modelEntities } from '../model/entity-model';
import { ROLL_WINDOW_MS } from '../scenario/settings';
import type { Workload } from './workload';

const MESSAGES = 5;
/** Longer than any run, so that only the reset can make a message visible again. */
const INVISIBLE_MS = 6 * 3_600_000;
/** How long a broker remembers a FIFO batch after its invisible time. */
const FIFO_KEEP_MS = 24 * 3_600_000;
const PREFIX = 'reset';
const MODES = ['pull', 'pop', 'pull', 'fifo'];

/** The groups are numbered, and use the modes in turn. */
const modeOf = (group: string) => MODES[Number(group.slice(PREFIX.length)) % MODES.length];

/**
 * A group consumes by pull, pop or FIFO pop and is then reset. It must resume at the offset of the last confirmed
 * reset.
 */
export const offsetResets: Workload = {
  name: 'offset-resets',
  capabilities: [operators],
  async setUp(context) {
    const { admin, name: topic } = context;
    await expectOk(admin.createTopic(topic));
    let start = (context.cluster.master?.service?.store.maxOffsetInQueue(topic, 0) ?? 0) - MESSAGES;
    const fill = async (): Promise<void> => {
      for (let count = 0; count < MESSAGES; count++) await expectOk(admin.send(topic, 'm'));
      start += MESSAGES;
    };
    await fill();
    context.on('expired', fill);
    // A group whose reset was not confirmed may still have messages in flight.
    context.keepsLogFor(INVISIBLE_MS + FIFO_KEEP_MS);

    // An invisible time that begins in the future is counted down by the monotonic clock (decision 17), which a skip
    // does not move. The checkpoint of such a pop therefore keeps the log for the rest of the run.
    const isClockFarAhead = (): boolean =>
      context.disruptions.isInEffect('clock') &&
      context.cluster.brokers.some(
        ({ service }) => (service?.core.host.clock.wallMs() ?? 0) + INVISIBLE_MS > context.wallMs() + ROLL_WINDOW_MS,
      );

    const consume = async (consumerGroup: string): Promise<Reply> => {
      const mode = modeOf(consumerGroup);
      const created = await admin.createGroup(consumerGroup);
      if (!created.ok) return created;
      if (mode === 'pull') {
        return admin.call(RequestCode.UPDATE_CONSUMER_OFFSET, {
          topic,
          consumerGroup,
          queueId: 0,
          commitOffset: start + MESSAGES,
        });
      }

      const wasClockFarAhead = isClockFarAhead();
      const popped = await popMessages(admin, topic, consumerGroup, {
        order: mode === 'fifo',
        invisibleTime: INVISIBLE_MS,
      });
      if (mode === 'pop' && (wasClockFarAhead || isClockFarAhead())) context.keepsLogFor(Infinity);
      return { ...created, ok: popped.length > 0 };
    };
    const reset = (group: string, offset: number) =>
      [
        `${modeOf(group)} from ${offset}`,
        () =>
          admin.call(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, {
            topic,
            group,
            queueId: 0,
            offset,
            timestamp: -1,
            isForce: true,
          }),
      ] as const;

    modelEntities(context, {
      prefix: PREFIX,
      observeOnce: true,
      changes: (group) => [
        [UNSPECIFIED, () => consume(group)],
        reset(group, start + 2),
        reset(group, start + context.random.pick([1, 3])),
      ],
      async observe(consumerGroup) {
        const mode = modeOf(consumerGroup);
        if (mode === 'pull') {
          return `pull from ${(await admin.call(RequestCode.QUERY_CONSUMER_OFFSET, { topic, consumerGroup, queueId: 0 })).fields['offset']}`;
        }
        // A clock jump makes the messages below the reset return as retries. A pop that has found some of them does
        // not wait for the topic's own messages to be loaded from the disk.
        for (;;) {
          const popped = await popMessages(admin, topic, consumerGroup, { order: mode === 'fifo' });
          for (const { receipt } of popped) await admin.call(RequestCode.ACK_MESSAGE, receipt);
          const first = popped.find(({ receipt }) => receipt['topic'] === topic);
          if (first !== undefined || popped.length === 0) return `${mode} from ${first?.receipt['offset']}`;
        }
      },
    });
  },
};
