import { bySeverity, type Finding } from './finding';

type Kind = Finding['kind'];

/** These stop a whole replica group. Causes that lead to others come first. */
export const OF_REPLICA_GROUP: readonly Kind[] = [
  'group-down',
  'group-unadopted',
  'stale-candidates',
  'no-master-electable',
  'no-master',
  'master-unregistered',
  'master-cut-off',
  'wrong-route',
  'no-route',
  'master-port-closed',
  'too-few-in-sync',
  'too-few-joined',
  'too-few-copies',
];
/** These stop the group only if they concern the broker that shows the symptom. */
const OF_BROKER: readonly Kind[] = ['master-unreachable', 'disk-full', 'store-failed', 'sync-overdue', 'read-only'];
/** What the clients of a stopped group notice. Without a known cause, the first of these stands for the later ones. */
const OUTAGE_SYMPTOMS: readonly Kind[] = [
  'sends-rejected',
  'acknowledgement-overdue',
  'dispatch-overdue',
  'sends-failing',
  'probe-failed',
  'timers-overdue',
];
/** The findings that make the requests of clients fail. */
export const OUTAGES: readonly Kind[] = [...OF_REPLICA_GROUP, ...OF_BROKER, ...OUTAGE_SYMPTOMS];
const OF_MISSING_SLAVE: readonly Kind[] = ['replica-down', 'replica-cut-off', 'replica-expired', 'replica-behind'];
const OF_CONSUMER_GROUP: readonly Kind[] = [
  'group-disabled',
  'subscriptions-differ',
  'queues-unowned',
  'topics-dropped',
  'batch-stuck',
];

/**
 * Turns the findings of all checks into the list for an operator, most severe first. A symptom becomes a part of the
 * finding about its cause, which then has the severity of the worse one. A symptom without a known cause stays.
 */
export function joinCauses(all: readonly Finding[]): Finding[] {
  const redundant = new Set(all.flatMap(({ explains }) => explains));
  const findings = all.filter(({ key }) => !redundant.has(key));
  const symptomsOf = new Map<Finding, Finding[]>();
  for (const one of findings) {
    let cause = one;
    for (let next = causeOf(one, findings); next !== undefined; next = causeOf(next, findings)) cause = next;
    const symptoms = symptomsOf.getOrInsert(cause, []);
    if (cause !== one) symptoms.push(one);
  }
  return Array.from(symptomsOf, ([cause, symptoms]) => withSymptoms(cause, symptoms)).sort(bySeverity);
}

function causeOf(symptom: Finding, findings: readonly Finding[]): Finding | undefined {
  const first = (kinds: readonly Kind[], subject: 'name' | 'address' | 'group'): Finding | undefined => {
    const related = findings.filter(({ values }) => values[subject] === symptom.values[subject]);
    return kinds.flatMap((kind) => related.filter((one) => one.kind === kind))[0];
  };
  if (symptom.kind === 'group-stuck') return first(OF_CONSUMER_GROUP, 'group');
  if (symptom.kind === 'no-successor') {
    const isReplica = (key: string): boolean => key.startsWith(`replica ${String(symptom.values['name'])}/`);
    return findings.find(({ explains }) => explains.some(isReplica)) ?? first(OF_MISSING_SLAVE, 'name');
  }
  const rank = OUTAGE_SYMPTOMS.indexOf(symptom.kind);
  if (rank < 0) return undefined;
  return first(OF_REPLICA_GROUP, 'name') ?? first([...OF_BROKER, ...OUTAGE_SYMPTOMS.slice(0, rank)], 'address');
}

function withSymptoms(cause: Finding, symptoms: readonly Finding[]): Finding {
  const parts = [cause, ...symptoms];
  const [worst = cause] = parts.toSorted(bySeverity);
  return { ...cause, what: parts.map(({ what }) => what).join('; '), severity: worst.severity, symptoms };
}
