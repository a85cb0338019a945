import { queueCountsOf } from '@batonmq/admin/internals';
import { BatonError, textOf } from '@batonmq/host';
import * as v from 'valibot';
import { ConsoleError } from '../errors';
import { refusal } from '../refusals';
import { changesOf, count, endpoint, name, text } from './endpoint';
import { pageInput, pageNames, pageOf } from './paging';
import { allMasters, applyToEach, hasSettings, mastersOfTopic } from './targets';
import { NOTHING, topicLags, withLoads } from './topic-loads';

const queueCount = v.pipe(count, v.minValue(1), v.maxValue(1024));
const settings = {
  readQueueNums: queueCount,
  writeQueueNums: queueCount,
  perm: v.picklist([0, 2, 4, 6]),
};
/** The bits of `perm` that the console shows. The lowest one marks a template for new topics. */
const READ_WRITE = 6;
const allowsUnread = v.optional(v.boolean(), false);
const howToAllow = 'select "Allow unread messages"';

/** Replaces the error of the shared rule by one that the UI can translate. */
function explainHiding(error: unknown): never {
  if (!(error instanceof BatonError) || error.code !== 'HIDES_MESSAGES') throw error;
  throw refusal('hides-messages', { problem: error.message.replace(` (${error.hint})`, '') }, error);
}

export const topicQueries = {
  topics: endpoint(
    v.strictObject({
      ...pageInput,
      sort: v.optional(v.picklist(['name', 'queues', 'messages', 'putTps', 'lag']), 'name'),
      kind: v.optional(v.picklist(['application', 'retry', 'deadLetter', 'system', 'all']), 'application'),
    }),
    async (workspace, { kind, ...wanted }) => {
      const [list, sizes, lags] = await Promise.all([
        workspace.topics.get(),
        wanted.sort === 'messages' || wanted.sort === 'putTps' ? workspace.topicSizes.get() : NOTHING,
        wanted.sort === 'lag' ? topicLags(workspace) : NOTHING,
      ]);
      const items = list.items.filter((one) => kind === 'all' || one.kind === kind);
      return pageOf(withLoads({ ...list, items }, sizes, lags), wanted);
    },
  ),

  /** Apart from `topics`, so that the list waits only for the values that it is sorted by. */
  topicLoads: endpoint(pageNames, async (workspace, { names }) => {
    const list = await workspace.topics.get();
    const items = list.items.filter((one) => names.includes(one.name));
    const [sizes, lags] = await Promise.all([workspace.admin.views.topicSizes(items), topicLags(workspace)]);
    return withLoads({ ...list, items }, sizes, lags);
  }),

  topic: endpoint(v.strictObject({ name }), (workspace, { name }) => workspace.topic(name)),
};

export const topicActions = {
  createTopic: endpoint(
    v.strictObject({
      name,
      cluster: text,
      ...settings,
      allowsUnread,
      messageType: v.picklist(['UNSPECIFIED', 'NORMAL', 'FIFO', 'DELAY', 'TRANSACTION', 'LITE']),
    }),
    async (workspace, { name, cluster, messageType, allowsUnread, ...config }) => {
      const { admin } = workspace;
      const masters = await allMasters(workspace, cluster);
      const existing = await admin.topics.configsOf(name, { cluster });
      const missing = masters.filter(({ address }) => !existing.some((one) => one.address === address));
      const isSame = existing.every(
        (one) =>
          hasSettings(one.config, config) && (one.config.attributes?.['message.type'] ?? 'UNSPECIFIED') === messageType,
      );
      if (missing.length === 0 || !isSame) throw refusal('topic-exists', { name });
      const attributes = messageType === 'UNSPECIFIED' ? {} : { attributes: `+message.type=${messageType}` };
      const wanted = { topicName: name, ...config, ...attributes };
      const changes = missing.map((master) => ({ master, before: undefined, after: wanted }));
      await admin.queueResize({ allowsUnread, howToAllow }).prepare(changes).catch(explainHiding);
      const expansion = admin.topicExpansion();
      const steps = (): string => [...expansion.remaining, ...expansion.warnings].join('; ');
      await applyToEach(missing, (master) =>
        expansion.apply(master, [wanted], ([topic = wanted]) =>
          admin.topics.save(master.address, topic, { allowsUnread }),
        ),
      ).catch((cause: unknown) => {
        throw steps() === '' ? cause : new ConsoleError('CLUSTER_ERROR', `${textOf(cause)}; ${steps()}`, { cause });
      });
      if (steps() !== '') throw new ConsoleError('CLUSTER_ERROR', `created ${name}, but ${steps()}`);
    },
  ),

  /** In every replica group that has the topic. Each keeps the settings that are not given. */
  updateTopic: endpoint(
    v.strictObject({ name, ...v.partial(v.object(settings)).entries, allowsUnread }),
    async (workspace, input) => {
      const { admin } = workspace;
      const { name, allowsUnread, ...fields } = input;
      const given = changesOf(fields);
      const changes = await Promise.all(
        (await mastersOfTopic(workspace, name)).map(async (master) => {
          const before = await admin.topics.config(master.address, name);
          const { attributes: _unchanged, ...config } = before;
          const perm = (before.perm & ~READ_WRITE) | (given.perm ?? before.perm & READ_WRITE);
          const after = { ...config, ...queueCountsOf(given, before, before.readQueueNums), perm };
          return { address: master.address, master, before, after };
        }),
      );
      await admin.queueResize({ allowsUnread, howToAllow }).prepare(changes).catch(explainHiding);

      await applyToEach(changes, async ({ master, after }) => {
        await admin.topics.save(master.address, after, { allowsUnread });
        await admin.nameServers.resizeOrder(name, new Map([[master.brokerName, after]]));
      });
    },
  ),

  deleteTopic: endpoint(v.strictObject({ name }), async (workspace, { name }) => {
    const { admin } = workspace;
    const masters = await mastersOfTopic(workspace, name);
    for (const cluster of new Set(masters.map((one) => one.cluster))) await admin.topics.delete(name, { cluster });
  }),
};
