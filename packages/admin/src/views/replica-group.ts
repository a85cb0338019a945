import type { AdminApis } from '../admin-apis';
import { summarize, type BrokerSummary } from '../broker-status';
import { FAILING_MS } from '../doctor/checks/symptoms';
import { WRITE } from '../doctor/checks/write-permissions';
import { stateAfter, type NodeState, type Reachability } from './reachability';

/** `unknown`: no controller or name server lists the broker, and it does not tell either. */
export type ReplicaRole = 'master' | 'slave' | 'unknown';

/** A broker as a member of its replica group. */
export interface ReplicaView {
  /** The controller's id for it; without controllers, its registered id. */
  readonly brokerId: number;
  readonly address: string;
  readonly role: ReplicaRole;
  /** Undefined unless the controllers reported it. */
  readonly inSync: boolean | undefined;
  readonly state: NodeState;
  /** Commit log bytes behind the master; undefined unless both responded. */
  readonly lagBytes: number | undefined;
  /** Round trip of the status request. */
  readonly responseMs: number | undefined;
  readonly summary: BrokerSummary | undefined;
  /** When a name server or controller last listed it, or it last responded, in epoch ms. */
  readonly listedAtMs: number;
}

/** What becomes of a send to a replica group. */
export type Sends =
  | { readonly kind: 'accepted' | 'no-master' | 'unknown' }
  /** `problem` is what the master has reported. */
  | { readonly kind: 'rejected'; readonly problem: string };

/** A replica group. The epochs are undefined unless the controllers reported it. */
export interface ReplicaGroupView {
  readonly cluster: string;
  readonly brokerName: string;
  readonly masterEpoch: number | undefined;
  readonly syncStateSetEpoch: number | undefined;
  readonly sends: Sends;
  readonly replicas: readonly ReplicaView[];
}

/** A replica as the controllers, the name servers or an earlier reading know it. */
export interface Member extends Pick<ReplicaView, 'brokerId' | 'address' | 'role' | 'inSync' | 'listedAtMs'> {
  /** Whether the controllers get its heartbeats. */
  readonly isAlive?: boolean;
}

/** A replica group before its brokers are asked for their status. */
export interface Membership extends Omit<ReplicaGroupView, 'replicas' | 'sends'> {
  readonly replicas: readonly Member[];
}

type Status = ReadonlyMap<string, string>;

interface Reading extends Member, Pick<ReplicaView, 'state' | 'responseMs'> {
  readonly status: Status | undefined;
}

/** Asks each broker of a group for its status. */
export async function withStatus(admin: AdminApis, reach: Reachability, group: Membership): Promise<ReplicaGroupView> {
  const readings = await Promise.all(group.replicas.map((member) => read(admin, reach, member)));
  const master = readings.find(({ role, state }) => role === 'master' && state === 'up');
  const masterEnd = master?.status && summarize(master.status).logEnd;
  const replicas = readings.map(({ status, isAlive: _unused, ...replica }) => {
    const summary = status && summarize(status);
    const end = summary?.logEnd;
    const lagBytes = masterEnd === undefined || end === undefined ? undefined : Math.max(0, masterEnd - end);
    return { ...replica, summary, lagBytes };
  });
  return { ...group, sends: sendsOf(readings), replicas: replicas.sort((a, b) => a.brokerId - b.brokerId) };
}

async function read({ brokers }: AdminApis, reach: Reachability, member: Member): Promise<Reading> {
  const { clock } = reach.host;
  const startMs = clock.monotonicMs();
  try {
    const status = await reach.promptly(brokers.status(member.address));
    const responseMs = clock.monotonicMs() - startMs;
    return { ...member, ...ownAccount(member, status), listedAtMs: clock.wallMs(), state: 'up', status, responseMs };
  } catch (error) {
    return { ...member, state: stateAfter(error), status: undefined, responseMs: undefined };
  }
}

/** Fills in what the controllers have not reported. Only BatonMQ's brokers tell their role and id. */
function ownAccount(member: Member, status: Status): Partial<Member> {
  if (member.inSync !== undefined || !status.has('batonmqRelease')) return {};
  // Name servers know every master as 0.
  const id = Number(status.get('batonmqReplicaId'));
  return { role: status.get('brokerActive') === 'true' ? 'master' : 'slave', ...(id > 0 && { brokerId: id }) };
}

function sendsOf(readings: readonly Reading[]): Sends {
  const serving = readings.flatMap(({ role, status }) => (role === 'master' && status !== undefined ? status : []));
  const problems = serving.map(sendProblemOf);
  if (problems.includes(undefined)) return { kind: 'accepted' };
  if (problems[0] !== undefined) return { kind: 'rejected', problem: problems[0] };

  // A master that only this machine cannot reach, or that denies the status, may well serve the producers.
  const mayServe = ({ role, state, isAlive }: Reading): boolean =>
    role !== 'slave' && (state === 'up' || (role === 'master' && isAlive === true));
  return { kind: readings.some(mayServe) ? 'unknown' : 'no-master' };
}

function sendProblemOf(status: Status): string | undefined {
  if ((Number(status.get('brokerPermission') ?? WRITE) & WRITE) === 0) return 'brokerPermission forbids writes';
  if (Number(status.get('waitedMs_acknowledgement')) >= FAILING_MS) return 'its slaves acknowledge no messages';
  const isFailing = Number(status.get('sendsFailingMs')) >= FAILING_MS;
  return (
    status.get('storeFailure') || status.get('sendRejection') || (isFailing ? status.get('sendsFailedCode') : undefined)
  );
}
