import { RequestCode } from '@batonmq/remoting';
import { TestTopic } from '../clients/test-topic';
import { expectOk } from '../clients/wire-client';
import type { WorkloadContext } from '../scenario/workload-context';
import type { Workload } from './workload';

/** Longer than any run skips. */
const RESERVE_TIME = '+reserve.time=1000000';
const FILLER = Buffer.alloc(3000);
const READER = 'kept-files-readers';

/** The bodies that a replica serves of a topic, by queue offset. */
async function servedBy(context: WorkloadContext, address: string, topic: string): Promise<Map<number, string>> {
  const { messages } = await context.admin.to(address).readAll({ topic, consumerGroup: READER, queueId: 0 });
  return new Map(messages.map(({ queueOffset, body }) => [queueOffset, String(body)]));
}

/** Every replica serves all confirmed messages of a topic with a long `reserve.time`, whatever its log has lost. */
async function addAuditTopic(context: WorkloadContext): Promise<void> {
  const topic = await TestTopic.create(context, { attributes: RESERVE_TIME });
  context.produce(300, () => topic.append(topic.model.add()));
  context.eventually(async () => {
    const problems: string[] = [];
    const expected = [...topic.model.messages.values()].filter(
      ({ state, body }) => state === 'confirmed' && !context.losses.includes(topic.name, body),
    );
    for (const { name, address } of context.cluster.brokers) {
      const bodies = new Set((await servedBy(context, address, topic.name)).values());
      const missing = expected.find(({ body }) => !bodies.has(body));
      if (missing !== undefined) problems.push(`${name} does not serve the kept message ${missing.body}`);
    }
    return problems;
  });
}

/**
 * A group that never reads skips its backlog, and is moved back once a slave has deleted what the master still has.
 * Every replica must then serve what the master does from there on.
 */
async function addResetGroup(context: WorkloadContext): Promise<void> {
  const { admin, cluster } = context;
  const topic = 'kept-files-resets';
  const group = 'kept-files-idlers';
  await expectOk(admin.createTopic(topic));
  await expectOk(admin.createGroup(group));
  const firstOn = (node: (typeof cluster.brokers)[number] | undefined): number =>
    node?.service?.core.queues.minOffsetInQueue(topic, 0) ?? 0;
  const resetTo = async (offset: number): Promise<boolean> => {
    const header = { topic, group, queueId: 0, offset, timestamp: -1, isForce: true };
    return (await admin.call(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, header)).ok;
  };
  for (const body of ['first', 'second']) await expectOk(admin.send(topic, body));
  await resetTo(2);

  let isMovedBack = false;
  context.consume(async () => {
    await context.sleep(500);
    const isOnlyOnMaster = firstOn(cluster.master) === 0 && cluster.brokers.some((node) => firstOn(node) > 0);
    if (!isMovedBack && isOnlyOnMaster && context.isLoaded()) isMovedBack = await resetTo(0);
  });
  context.eventually(async () => {
    const core = cluster.master?.service?.core;
    // An expiry, or the master's own deletion before the reset, can end the claim.
    const isOwed = core?.offsets.query(topic, group, 0) === 0 && firstOn(cluster.master) === 0;
    if (!isMovedBack || !isOwed || context.expiredUntilMs() > 0) return [];
    return cluster.brokers
      .filter((node) => firstOn(node) > 0)
      .map(({ name }) => `${name} lacks the messages of a reset`);
  });
}

/** A topic is deleted and created again when it has kept messages and a replica is down. No old message may return. */
async function addRecreatedTopic(context: WorkloadContext): Promise<void> {
  const { admin, cluster } = context;
  const topic = 'kept-files-recreated';
  await expectOk(admin.createTopic(topic, 1, RESERVE_TIME));
  for (let count = 0; count < 3; count++) await expectOk(admin.send(topic, 'old'));

  const steps = [
    () => admin.call(RequestCode.DELETE_TOPIC_IN_BROKER, { topic }),
    () => admin.createTopic(topic, 1, RESERVE_TIME),
    () => admin.send(topic, 'new'),
  ];
  let done = 0;
  let hasBegun = false;
  context.consume(async () => {
    await context.sleep(200);
    const hasKept = cluster.master?.service?.core.queues.hasKept(topic, 0) === true;
    hasBegun ||= hasKept && cluster.brokers.some(({ machine }) => !machine.running);
    if (hasBegun && (await steps[done]?.())?.ok === true) done++;
  });
  context.eventually(async () => {
    if (!hasBegun) return [];
    if (done < steps.length) return ['the topic is not created again yet'];
    const problems: string[] = [];
    for (const { name, address } of cluster.brokers) {
      const bodies = [...(await servedBy(context, address, topic)).values()];
      // An unclean election can undo the deletion itself.
      const isDeleted = cluster.master?.service?.core.topics.deletedAt(topic) !== undefined;
      if (isDeleted && bodies.includes('old')) problems.push(`${name} serves a message of the deleted topic`);
    }
    return problems;
  });
}

/** Needed messages outlive their log files on every replica (docs/decisions/0049). */
export const keptFiles: Workload = {
  name: 'kept-files',
  share: 0.3,
  async setUp(context) {
    const core = context.cluster.master?.service?.core;
    // Tiered storage, and a store that is older than the run, have none.
    if (core?.kept.switch.isOn !== true) return;
    await expectOk(context.admin.createGroup(READER));
    await addAuditTopic(context);
    await addResetGroup(context);
    await addRecreatedTopic(context);
    // Nobody waits for the messages of the topic with the broker's name.
    context.produce(200, async () => (await context.admin.send(core.config.brokerName, FILLER)).ok);
  },
};
