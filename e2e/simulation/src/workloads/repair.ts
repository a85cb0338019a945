import * as capability from '@batonmq/broker';
import { parseOffsetMessageId } from '@batonmq/message';
import { TestTopic } from '../clients/test-topic';
import type { Workload } from './workload';

/**
 * After each recovery, a byte of a message that was confirmed during the faults is corrupted on one disk, and must be
 * restored from another replica. Corruption during the faults could hit the only remaining copy.
 */
export const repair: Workload = {
  name: 'repair',
  capabilities: [capability.repair],
  brokerProperties: { scrubInterval: '2000' },
  async setUp(context) {
    const { cluster, random } = context;
    const topic = await TestTopic.create(context);
    const stored: { readonly body: string; readonly offset: number }[] = [];
    let corrupted: string | undefined;
    context.expectErrorLogs(
      /commit log is corrupt|corrupt range in the commit log|TIERED_LOCAL_CORRUPT/,
      (node) => node === corrupted,
    );
    context.produce(600, async () => {
      const message = topic.model.add('repairable');
      const { ok, fields } = await topic.send(message);
      if (ok) stored.push({ body: message.body, offset: parseOffsetMessageId(String(fields['msgId'])).physicalOffset });
      return ok;
    });
    context.verify(async () => {
      // A message that is only in a kept file by now is the matter of that workload.
      const logStart = Math.max(...cluster.brokers.map(({ service }) => service?.store.log.minOffset() ?? 0));
      const confirmed = stored.splice(0).filter((one) => !context.losses.includes(topic.name, one.body));
      const inLog = confirmed.filter(({ offset }) => offset >= logStart);
      if (confirmed.length > 0 && inLog.length === 0) return;
      const { body, offset } = random.pick(inLog);
      const { name, service } = random.pick(cluster.brokers);
      if (service === undefined) throw new Error(`${name} is not running`);
      const { files } = service.core.host;
      const position = offset % service.store.log.fileSize;
      const path = `/store/commitlog/${String(offset - position).padStart(20, '0')}`;
      const find = (): number => files.readAll(path)?.indexOf(body, position) ?? -1;
      const at = find();
      if (at < 0) throw new Error(`${body} is not in the log of ${name}`);
      corrupted = name;
      const file = files.open(path, 'write');
      file.writeSync(Buffer.from('?'), 0, 1, at);
      file.close();
      await context.until(`${name} repairs ${body}`, () => find() === at);
      corrupted = undefined;
    });
  },
};
