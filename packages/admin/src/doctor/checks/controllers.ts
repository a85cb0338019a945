import { controllerMembers } from '@batonmq/protocol';
import { finding, type Check } from '../finding';

/** Reports controllers that cannot use etcd, and controllers that disagree on whether to use it. */
export const etcd: Check = ({ controllers }) => {
  const responding = controllers.filter(({ metadata }) => metadata !== undefined);
  const onRaft = responding.filter(({ metadata }) => metadata?.consensus === undefined);
  const failing = responding.filter((one) => !onRaft.includes(one) && one.metadata?.consensusProblem !== undefined);
  if (onRaft.length > 0 && onRaft.length < responding.length) {
    return [
      finding('mixed-consensus', 'consensus', { controllers: onRaft.map(({ address }) => address).join(', ') }, [
        'active controller',
        ...responding.map(({ address }) => `leader of ${address}`),
      ]),
    ];
  }
  const isTotal = failing.length === responding.length;
  return failing.map(({ address, metadata }) =>
    finding(
      isTotal || metadata?.isLeader ? 'etcd-unusable' : 'etcd-unusable-for-standby',
      `etcd at ${address}`,
      { controller: address, problem: metadata?.consensusProblem ?? '' },
      [`leader of ${address}`, ...(isTotal ? ['active controller'] : [])],
    ),
  );
};

/** Reports unreachable controllers, damaged Raft stores and a missing leader. */
export const quorum: Check = ({ controllers, replicaGroups }) => {
  if (controllers.length === 0) return [];
  const unreachable = controllers.filter(({ problem }) => problem !== undefined);
  const usesEtcd = controllers.some(({ metadata }) => metadata?.consensus === 'etcd');
  const needed = usesEtcd ? 1 : Math.floor(controllers.length / 2) + 1;
  const living = controllers.length - unreachable.length;
  const counts = { living, needed, total: controllers.length };

  const findings = unreachable.map(({ address, problem }) =>
    finding(living === needed ? 'controller-down-no-reserve' : 'controller-down', `controller ${address}`, {
      controller: address,
      problem: problem ?? '',
      ...counts,
    }),
  );

  for (const { address: controller, metadata } of usesEtcd ? [] : controllers) {
    const problem = metadata?.consensusProblem;
    if (problem !== undefined) {
      findings.push(
        finding('controller-damaged', `store of ${controller}`, { controller, problem }, [`leader of ${controller}`]),
      );
    }
  }

  const mayHaveLeader = controllers.some(({ metadata, denial }) => metadata?.isLeader || denial !== undefined);
  if (replicaGroups === undefined && !mayHaveLeader) {
    findings.unshift(finding(living < needed ? 'no-quorum' : 'no-leader', 'active controller', counts));
  }
  return findings;
};

/** Reports controllers whose Raft group was founded separately from that of most others. */
export const oneHistory: Check = ({ controllers }) => {
  const founded = controllers.filter(({ metadata }) => metadata?.historyId !== undefined);
  // Of two groups of equal size, the one with a leader is kept.
  founded.sort((a, b) => Number(b.metadata?.isLeader) - Number(a.metadata?.isLeader));
  const groups = [...new Set(founded.map(({ metadata }) => metadata?.historyId))]
    .map((id) => founded.filter(({ metadata }) => metadata?.historyId === id).map(({ address }) => address))
    .sort((a, b) => b.length - a.length);
  const [largest = [], ...rest] = groups;
  const apart = rest.flat();
  if (apart.length === 0) return [];
  const symptoms = groups.flat().flatMap((address) => [`store of ${address}`, `leader of ${address}`]);
  const values = { controllers: apart.join(', '), others: largest.join(', ') };
  return [finding('other-history', 'histories', values, ['leaders', 'active controller', ...symptoms])];
};

/** Reports controllers that respond but are not in the leader's group, so that they add no fault tolerance. */
export const oneLeader: Check = ({ controllers }) => {
  const keys = controllers.some(({ metadata }) => metadata?.consensus === 'etcd')
    ? 'controllerEtcdPrefix, controllerDLegerGroup'
    : 'controllerDLegerGroup, controllerDLegerPeers';
  const leaders = controllers.filter(({ metadata }) => metadata?.isLeader);
  // One controller may be listed under several addresses.
  const addresses = new Set(leaders.map(({ metadata }) => metadata?.controllerLeaderAddress));
  if (addresses.size > 1) {
    return [finding('several-leaders', 'leaders', { controllers: [...addresses].join(', '), keys })];
  }
  const leaderId = leaders[0]?.metadata?.controllerLeaderId;
  if (leaderId === undefined) return [];
  return controllers
    .filter(({ metadata }) => metadata !== undefined && metadata.controllerLeaderId !== leaderId)
    .map(({ address, metadata }) =>
      finding(metadata?.controllerLeaderId === undefined ? 'without-leader' : 'other-leader', `leader of ${address}`, {
        controller: address,
        followed: metadata?.controllerLeaderId ?? '',
        leader: leaderId,
        keys,
      }),
    );
};

/** Reports learners, which normally become voters within seconds. */
export const votes: Check = ({ controllers, controllerList }) => {
  const leader = controllers.find(({ metadata }) => metadata?.isLeader);
  return controllerMembers(leader?.metadata ?? {})
    .filter(({ isLearner }) => isLearner)
    .map(({ id, address }) =>
      finding('controller-learner', `learner ${id}`, { id, controller: address, controllerList }),
    );
};
