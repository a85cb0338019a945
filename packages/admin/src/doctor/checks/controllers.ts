import { controllerMembers } from '@batonmq/protocol';
import type { Check, Finding } from '../finding';

/** Reports controllers that cannot use etcd, and controllers that disagree on whether to use it. */
export const etcd: Check = ({ controllers }) => {
  const responding = controllers.filter(({ metadata }) => metadata !== undefined);
  const onRaft = responding.filter(({ metadata }) => metadata?.consensus === undefined);
  const failing = responding.filter((one) => !onRaft.includes(one) && one.metadata?.consensusProblem !== undefined);
  if (onRaft.length > 0 && onRaft.length < responding.length) {
    return [
      {
        key: 'consensus',
        what: `some controllers use etcd, but ${onRaft.map(({ address }) => address).join(', ')} use Raft`,
        why: 'they do not form one group, so brokers may be unable to fail over',
        remedy: 'give all the same controllerConsensus: see "Moving between Raft and etcd" in docs/etcd.md',
        explains: ['active controller', ...responding.map(({ address }) => `leader of ${address}`)],
      },
    ];
  }
  const isTotal = failing.length === responding.length;
  return failing.map(({ address, metadata }) => ({
    key: `etcd at ${address}`,
    what: `the controller ${address} cannot use etcd: ${metadata?.consensusProblem ?? ''}`,
    why:
      isTotal || metadata?.isLeader
        ? 'brokers cannot fail over or change their SyncStateSet; current masters keep serving'
        : 'it cannot take over from the active controller',
    remedy: 'check etcd with etcdctl endpoint health, and the controllerEtcd keys of this controller',
    explains: [`leader of ${address}`, ...(isTotal ? ['active controller'] : [])],
  }));
};

/** Reports unreachable controllers, damaged Raft stores and a missing leader. */
export const quorum: Check = ({ controllers, replicaGroups }) => {
  if (controllers.length === 0) return [];
  const unreachable = controllers.filter(({ problem }) => problem !== undefined);
  const usesEtcd = controllers.some(({ metadata }) => metadata?.consensus === 'etcd');
  const needed = usesEtcd ? 1 : Math.floor(controllers.length / 2) + 1;
  const living = controllers.length - unreachable.length;
  const findings: Finding[] = unreachable.map(({ address, problem }) => ({
    key: `controller ${address}`,
    what: `the controller ${address} does not respond: ${problem ?? ''}`,
    why:
      living > needed
        ? 'the controller group tolerates fewer failures'
        : `${living} of ${controllers.length} are up and ${usesEtcd ? 'one is needed' : `the quorum is ${needed}`}: elections cannot survive another failure`,
    remedy: usesEtcd ? 'start it again' : 'start it again with the same controllerStorePath',
  }));
  for (const { address, metadata } of usesEtcd ? [] : controllers)
    if (metadata?.consensusProblem !== undefined)
      findings.push({
        key: `store of ${address}`,
        what: `the controller ${address} does not vote: ${metadata.consensusProblem}`,
        why: 'the controller group tolerates fewer failures',
        remedy:
          'start the other controllers, from which it copies the store; if most stores are lost, see "Lost controller quorum" in docs/operations.md',
        explains: [`leader of ${address}`],
      });
  if (replicaGroups === undefined && !controllers.some(({ metadata }) => metadata?.isLeader))
    findings.unshift({
      key: 'active controller',
      what: `no controller is active; ${living} of ${controllers.length} respond`,
      why: 'brokers cannot fail over',
      remedy:
        living < needed
          ? `start controllers until ${needed} are running`
          : 'check the controller logs for why the leader election fails',
    });
  return findings;
};

/** Reports controllers that respond but are not in the leader's group, so that they add no fault tolerance. */
export const oneLeader: Check = ({ controllers }) => {
  const remedy = controllers.some(({ metadata }) => metadata?.consensus === 'etcd')
    ? 'check that the controllers use the same etcd cluster, controllerEtcdPrefix and controllerDLegerGroup'
    : 'check that the controllers reach each other, and have the same controllerDLegerGroup and peers';
  const leaders = controllers.filter(({ metadata }) => metadata?.isLeader);
  // One controller may be listed under several addresses.
  const addresses = new Set(leaders.map(({ metadata }) => metadata?.controllerLeaderAddress));
  if (addresses.size > 1) {
    const what = `several controllers lead: ${[...addresses].join(', ')}`;
    return [{ key: 'leaders', what, why: 'they may elect different masters for one group', remedy }];
  }
  const leaderId = leaders[0]?.metadata?.controllerLeaderId;
  if (leaderId === undefined) return [];
  return controllers
    .filter(({ metadata }) => metadata !== undefined && metadata.controllerLeaderId !== leaderId)
    .map(({ address, metadata }) => ({
      key: `leader of ${address}`,
      what: `the controller ${address} follows ${metadata?.controllerLeaderId ?? 'no leader'}, but ${leaderId} leads`,
      why: 'the controller group tolerates fewer failures',
      remedy,
    }));
};

/** Reports learners, which normally become voters within seconds. */
export const votes: Check = ({ controllers, controllerList }) => {
  const leader = controllers.find(({ metadata }) => metadata?.isLeader);
  return controllerMembers(leader?.metadata ?? {})
    .filter(({ isLearner }) => isLearner)
    .map(({ id, address }) => ({
      key: `learner ${id}`,
      what: `the controller ${id}:${address} is still a learner`,
      why: 'it adds no fault tolerance until it has caught up',
      remedy: `start it with controllerDLegerSelfId=${id}, or remove it: mqadmin removeControllerPeer -a '${controllerList}' -i ${id}`,
    }));
};
