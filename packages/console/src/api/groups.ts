import type { BrokerLocation, GroupConfig } from '@batonmq/admin';
import * as v from 'valibot';
import { refusal } from '../refusals';
import type { Workspace } from '../workspace/workspace';
import { changesOf, count, endpoint, name, text } from './endpoint';
import { pageInput, pageNames, pageOf } from './paging';
import { allMasters, applyToEach, hasSettings, mastersOfTopic } from './targets';

/** Of a group with more, those with the largest lag are shown. */
const MAX_QUEUES = 5000;
const settings = {
  consumeEnable: v.boolean(),
  consumeBroadcastEnable: v.boolean(),
  consumeMessageOrderly: v.boolean(),
  retryMaxTimes: v.pipe(count, v.maxValue(2 ** 31 - 1)),
};
const resetInput = v.strictObject({
  group: name,
  topic: name,
  liteTopic: v.optional(name),
  to: v.union([count, v.literal('end')]),
});

type Placement = BrokerLocation & { readonly config: GroupConfig | undefined };

/** Each master, with the group's settings if it has the group. */
async function placementsOf(workspace: Workspace, group: string, cluster?: string): Promise<Placement[]> {
  return Promise.all(
    (await allMasters(workspace, cluster)).map(async (master) => ({
      ...master,
      config: await workspace.admin.groups.findConfig(master.address, group),
    })),
  );
}

async function mastersWith(workspace: Workspace, group: string): Promise<Placement[]> {
  const masters = (await placementsOf(workspace, group)).filter(({ config }) => config !== undefined);
  if (masters.length === 0) throw refusal('no-group', { name: group });
  return masters;
}

export const groupQueries = {
  groups: endpoint(
    v.strictObject({
      ...pageInput,
      sort: v.optional(v.picklist(['name', 'lag']), 'name'),
      builtIn: v.optional(v.boolean(), false),
    }),
    async ({ groups }, { builtIn, ...wanted }) => {
      const list = await groups.get();
      return pageOf({ ...list, items: list.items.filter(({ isBuiltIn }) => builtIn || !isBuiltIn) }, wanted);
    },
  ),

  groupSizes: endpoint(pageNames, async ({ admin, groups }, { names }) =>
    admin.views.groupSizes(names, (await groups.get()).items),
  ),

  group: endpoint(v.strictObject({ name }), async (workspace, { name }) => {
    const [detail, config] = await Promise.all([workspace.group(name), workspace.groupConfig(name)]);
    const isUnknown = config === undefined && detail.queues.length === 0 && detail.members.length === 0;
    if (isUnknown && detail.unreachable.length === 0) {
      throw refusal('no-group', { name });
    }
    const committedTps = workspace.commitRates.rateOf(name);
    const { views } = workspace.admin;
    const warnings = views.groupWarnings(name, detail, config).map((warning) => ({ ...warning, isWarning: true }));
    const findings = [...views.groupFindings(name, detail), ...warnings];
    const queueCount = detail.queues.length;
    const queues =
      queueCount > MAX_QUEUES ? detail.queues.toSorted((a, b) => b.lag - a.lag).slice(0, MAX_QUEUES) : detail.queues;
    return { ...detail, queues, queueCount, config, committedTps, findings };
  }),

  resetPreview: endpoint(resetInput, async (workspace, { group, topic, liteTopic, to }) => {
    await mastersOfTopic(workspace, topic);
    return { queues: await workspace.admin.offsets.previewReset(group, topic, to, { liteTopic }) };
  }),
};

export const groupActions = {
  createGroup: endpoint(
    v.strictObject({ name, cluster: text, ...settings }),
    async (workspace, { name, cluster, ...config }) => {
      const { admin } = workspace;
      const placements = await placementsOf(workspace, name, cluster);
      const missing = placements.filter((one) => one.config === undefined);
      const isSame = placements.every((one) => one.config === undefined || hasSettings(one.config, config));
      if (missing.length === 0 || !isSame) {
        throw refusal('group-exists', { name });
      }
      await applyToEach(missing, ({ address }) => admin.groups.save(address, { groupName: name, ...config }));
    },
  ),

  /** Each replica group keeps the settings that are not given. */
  updateGroup: endpoint(
    v.strictObject({ name, ...v.partial(v.object(settings)).entries }),
    async (workspace, { name, ...fields }) => {
      const { admin } = workspace;
      const changes = changesOf(fields);
      await applyToEach(await mastersWith(workspace, name), ({ address, config }) =>
        // In a request, attributes are a list of changes.
        admin.groups.save(address, { ...config, groupName: name, attributes: undefined, ...changes }),
      );
    },
  ),

  /** With its offsets and its retry and dead-letter topics. */
  deleteGroup: endpoint(v.strictObject({ name }), async (workspace, { name }) => {
    const { admin } = workspace;
    if (name === 'TOOLS_CONSUMER') {
      throw refusal('redrive-record', { name });
    }
    const masters = await mastersWith(workspace, name);
    await applyToEach(masters, ({ address }) => admin.groups.delete(address, name, true));
    for (const cluster of new Set(masters.map((one) => one.cluster))) {
      await admin.groups.deleteTopics(name, { cluster });
    }
  }),

  resetOffsets: endpoint(resetInput, async (workspace, { group, topic, liteTopic, to }) => {
    await mastersOfTopic(workspace, topic);
    return { queues: await (await workspace.admin.offsets.planReset(group, topic, to, { liteTopic })).apply() };
  }),
};
