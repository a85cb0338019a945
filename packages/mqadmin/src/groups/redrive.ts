import { ClientError } from '@batonmq/admin';
import { brokerWait } from '../cli/broker-wait';
import { integer, requiredText, text } from '../cli/flags';
import { subcommand } from '../cli/subcommand';
import { counted } from '../output/counted';
import { done } from '../output/view';

export const redriveDeadLetters = subcommand({
  flags: {
    group: requiredText('-g, --groupName <name>', 'consumer group'),
    max: integer('-m, --max <count>', 'maximum number of messages (default: all)'),
    topic: text(
      '-t, --topic <name>',
      "publish to this topic, for all its groups (default: only this group's consumers)",
    ),
  },
  async run(context, { group, max, topic }) {
    const { admin } = context;
    await brokerWait(context).forRegistration({ topic: `%DLQ%${group}` });
    const redriven = await admin.deadLetters.redrive(group, { max, topic });
    if (redriven === 0 && !(await admin.groups.exists(group))) {
      throw new ClientError('NOT_FOUND', `no master has the group ${group}`);
    }
    return done([
      `redrove ${counted(redriven, 'dead letter')} of the group ${group}; ${await admin.deadLetters.count(group)} remain`,
    ]);
  },
});
