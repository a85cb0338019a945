import { isUnsupported, type Finding } from '@batonmq/admin';
import { incidentsOf } from '@batonmq/admin/internals';
import * as v from 'valibot';
import { ConsoleError } from '../errors';
import { count, endpoint, noInput, text } from './endpoint';
import { concerns, subjectInput } from './finding-subject';

const MAX_FINDINGS = 50;

/** RocketMQ's controllers keep no election history and offer no preview. */
const unlessUnsupported = <T>(request: Promise<T>): Promise<T | undefined> =>
  request.catch((error: unknown) => (isUnsupported(error) ? undefined : Promise.reject(error)));

export const clusterQueries = {
  /** The report is undefined while the first check runs. */
  health: endpoint(subjectInput, async ({ health }, subject) => {
    const report = await health.peek();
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

  history: endpoint(noInput, async ({ topology, history }) => {
    // Fails if the user may no longer read the cluster.
    await topology.get();
    return { samples: history };
  }),

  topology: endpoint(noInput, async ({ topology, proxies }) => {
    const [nodes, proxyStates] = await Promise.all([topology.get(), proxies.get()]);
    return { ...nodes, proxies: proxyStates };
  }),

  /** The last `count` entries of the controllers' history, newest first, or why there is none. */
  incidents: endpoint(
    v.strictObject({ brokerName: v.optional(text), count: v.pipe(count, v.maxValue(1000)) }),
    async ({ admin, topology }, { brokerName, count }) => {
      if ((await topology.get()).controllers.length === 0) return { missing: 'no-controllers' as const };
      const history = await unlessUnsupported(admin.controllers.history(brokerName, undefined, count));
      if (history === undefined) return { missing: 'unsupported' as const };
      return { atMs: Date.now(), incidents: incidentsOf(history.elections), changes: history.syncStateChanges };
    },
  ),

  switchPreview: endpoint(v.strictObject({ brokerName: text }), async ({ admin }, { brokerName }) => {
    const [group, preview] = await Promise.all([
      admin.replicaGroup(brokerName),
      unlessUnsupported(admin.controllers.previewElection(brokerName)),
    ]);
    if (group === undefined) throw new ConsoleError('NOT_FOUND', `the controllers do not know ${brokerName}`);
    return { group, candidates: preview?.candidates };
  }),
};

export const clusterActions = {
  /** Never unclean. `masterEpoch` is that of the preview which the user confirmed. */
  switchMaster: endpoint(
    v.strictObject({ cluster: text, brokerName: text, brokerId: count, masterEpoch: count }),
    async ({ admin }, { cluster, brokerName, brokerId, masterEpoch }) => {
      const current = (await admin.replicaGroup(brokerName))?.masterEpoch;
      if (current !== masterEpoch) {
        throw new ConsoleError(
          'CONFLICT',
          `${brokerName} has had an election since the preview of epoch ${masterEpoch}`,
        );
      }
      await admin.electMaster(cluster, brokerName, brokerId);
    },
  ),
};
