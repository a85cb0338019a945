import type { Damage } from '@batonmq/admin';
import { requiredInteger, requiredText } from '../cli/flags';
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
    return { json: damage, lines: damage.ranges.length === 0 ? ['no known damage'] : damage.ranges.flatMap(describe) };
  },
});

export const giveUpDamage = subcommand({
  destructive: true,
  flags: { brokerAddr, offset: requiredInteger('-o, --offset <offset>', 'a commit log offset that listDamage prints') },
  async run({ admin, confirmAction }, flags) {
    await confirmAction(`lose the damaged messages at commit log offset ${flags.offset} of ${flags.brokerAddr}`);
    await admin.brokers.giveUpDamage(flags.brokerAddr, flags.offset);
    return { json: flags, lines: [`gave up the range at ${flags.offset}; its bytes are in cut-tail/damaged/`] };
  },
});
