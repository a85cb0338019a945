import { ClientError, type Admin, type StaticTopicPlan } from '@batonmq/admin';
import { refuseBrokerWithCluster, requiredText, requiredInteger, text } from '../cli/flags';
import { clusterChange } from '../cli/cluster-change';
import { done } from '../output/view';
import { counted } from '../output/counted';

const topic = requiredText('-t, --topic <name>', 'topic');
const where = {
  brokers: text('-b, --brokers <names>', 'target broker names, comma-separated'),
  clusters: text('-c, --clusters <names>', 'target clusters, comma-separated'),
};

export const updateStaticTopic = clusterChange({
  flags: { topic, queues: requiredInteger('--totalQueueNum <count>', 'queues over all brokers; also -qn'), ...where },
  async run({ admin, confirmAction }, { topic: name, queues, ...which }) {
    const plan = await admin.staticTopics.grow(name, queues, await namesOf(admin, which));
    await confirmAction(`give ${name} ${counted(queues, 'queue')}: ${leadersText(plan)}`);
    await plan.apply();
    return done([`${name} has ${counted(queues, 'queue')}: ${leadersText(plan)}`]);
  },
});

export const remappingStaticTopic = clusterChange({
  destructive: true,
  flags: { topic, ...where },
  async run({ admin, confirmAction }, { topic: name, ...which }) {
    const plan = await admin.staticTopics.move(name, await namesOf(admin, which));
    if (plan.moves.length === 0) return done([`nothing to move: ${leadersText(plan)}`]);
    const moves = plan.moves.map(({ queueId, from, to }) => `queue ${queueId} from ${from} to ${to}`);
    await confirmAction(`move ${moves.join(', ')}`);
    await plan.apply();
    return done(moves.map((move) => `moved ${move}`));
  },
});

const leadersText = ({ leaders }: StaticTopicPlan): string =>
  [...leaders].map(([queueId, broker]) => `${queueId} at ${broker}`).join(', ');

/** @throws ClientError BAD_OPTION, NOT_FOUND */
async function namesOf(admin: Admin, which: { brokers: string | undefined; clusters: string | undefined }) {
  refuseBrokerWithCluster(which.brokers, which.clusters);
  const split = (list: string): string[] => list.split(',').map((name) => name.trim());
  const { brokers, clusters } = await admin.clusterInfo();
  const names =
    which.brokers === undefined
      ? split(which.clusters ?? '').flatMap((name) => clusters.get(name) ?? [])
      : split(which.brokers);
  if (which.brokers === undefined && which.clusters === undefined) {
    throw new ClientError('BAD_OPTION', 'either -b, --brokers or -c, --clusters is needed');
  }
  const unknown = names.find((name) => !brokers.has(name));
  if (names.length > 0 && unknown === undefined) return names;
  const there = `there are ${[...clusters].map(([name, all]) => `${name} with ${all.join(', ')}`).join('; ')}`;
  throw new ClientError('NOT_FOUND', `no ${unknown ?? `broker in ${which.clusters}`}; ${there}`);
}
