import { isUnsupported, type Finding } from '@batonmq/admin';
import { incidentsOf } from '@batonmq/admin/internals';
import * as v from 'valibot';
import { failureOf } from '../errors';
import { refusal } from '../refusals';
import { clusterEndpoint, count, endpoint, noInput, text } from './endpoint';
import { concerns, subjectInput } from './finding-subject';

const MAX_FINDINGS = 50;

/** RocketMQ's controllers keep no election history and offer no preview. */
const unlessUnsupported = <T>(request: Promise<T>): Promise<T | undefined> =>
  request.catch((error: unknown) => (isUnsupported(error) ? undefined : Promise.reject(error)));

export const clusterQueries = {
  /** The report is undefined while the first check runs, and for a team. */
  health: endpoint(subjectInput, async ({ health, seesCluster }, subject) => {
    const report = seesCluster ? await health.report() : undefined;
    if (report === undefined) return { report };
    const warnings = report.warnings.map((warning) => ({ ...warning, isWarning: true }));
    const findings: (Finding & { isWarning?: boolean })[] = [...report.findings, ...warnings].filter((finding) =>
      concerns(finding, subject),
    );
    const notChecked = report.notChecked.slice(-MAX_FINDINGS);
    const problems = findings.filter(({ isWarning }) => !isWarning);
    // Each has its own maximum, so that many problems do not hide the warnings.
    const shown = [problems, findings.slice(problems.length)].flatMap((list) => list.slice(0, MAX_FINDINGS));
    return {
      report: { ...report, findings: shown, notChecked, total: findings.length, problemCount: problems.length },
    };
  }),

  history: endpoint(noInput, async ({ history }) => ({ samples: history.samples })),

  topology: clusterEndpoint(noInput, async ({ topology, proxies }) => {
    const [nodes, proxyStates] = await Promise.all([topology.get(), proxies.get()]);
    return { ...nodes, proxies: proxyStates };
  }),

  /** The last `count` entries of the controllers' history, newest first, or why there is none. */
  incidents: clusterEndpoint(
    v.strictObject({ brokerName: v.optional(text), count: v.pipe(count, v.maxValue(1000)) }),
    async ({ admin, topology }, { brokerName, count }) => {
      const { controllers, groups } = await topology.get();
      if (controllers.length === 0) return { missing: 'no-controllers' as const };
      const history = await unlessUnsupported(admin.controllers.history(brokerName, undefined, count));
      if (history === undefined) return { missing: 'unsupported' as const };
      const isUnknown = history.elections.length === 0 && !groups.some((one) => one.brokerName === brokerName);
      if (brokerName !== undefined && isUnknown) throw refusal('no-replica-group', { name: brokerName });
      return { atMs: Date.now(), incidents: incidentsOf(history.elections), changes: history.syncStateChanges };
    },
  ),

  switchPreview: clusterEndpoint(v.strictObject({ brokerName: text }), async ({ admin }, { brokerName }) => {
    const [group, preview] = await Promise.all([
      admin.replicaGroup(brokerName),
      unlessUnsupported(admin.controllers.previewElection(brokerName)),
    ]);
    if (group === undefined) throw refusal('no-replica-group', { name: brokerName });
    return { group, candidates: preview?.candidates };
  }),
};

export const clusterActions = {
  /** Never unclean. `masterEpoch` is that of the preview which the user confirmed. */
  switchMaster: clusterEndpoint(
    v.strictObject({ cluster: text, brokerName: text, brokerId: count, masterEpoch: count }),
    async ({ admin }, { cluster, brokerName, brokerId, masterEpoch }) => {
      const name = brokerName;
      const group = await admin.replicaGroup(name);
      if (group?.masterEpoch !== masterEpoch) throw refusal('elected-meanwhile', { name, epoch: masterEpoch });
      const isLiveMember = group.inSync.some((one) => one.brokerId === brokerId && one.alive);
      if (!isLiveMember || brokerId === group.masterBrokerId) throw refusal('not-eligible', { name, id: brokerId });
      await admin.electMaster(cluster, name, brokerId).catch((error: unknown) => {
        const { code, message } = failureOf(error);
        throw code === 'CLUSTER_ERROR' ? refusal('switch-failed', { name, problem: message }, error) : error;
      });
    },
  ),
};
