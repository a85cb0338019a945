import { DLQ_PREFIX } from '@batonmq/message';
import type { Consumption } from '../model/message-model';
import type { WorkloadContext } from '../scenario/workload-context';
import { expectOk } from './wire-client';

/**
 * @returns a function that declares a message as always failing, so that it must reach the group's dead-letter queue
 */
export async function expectDeadLetters(
  context: WorkloadContext,
  group: string,
): Promise<(consumption: Consumption) => void> {
  const queue = { topic: DLQ_PREFIX + group, consumerGroup: `${group}-audit` };
  for (const admin of context.admins) await expectOk(admin.createGroup(queue.consumerGroup));
  const missing = new Set<string>();
  context.eventually(async () => {
    for (const admin of context.admins) {
      for (const { body } of (await admin.readAll(queue)).messages) missing.delete(String(body));
    }
    return [...missing]
      .filter(
        (body) => !context.losses.includes(context.name, body) && !context.losses.mayBeSkipped(context.name, body),
      )
      .map((body) => `${body} never reached the dead-letter queue`);
  });
  return (consumption) => {
    if (!consumption.processed) missing.add(consumption.message.body);
    consumption.processed = true;
  };
}
