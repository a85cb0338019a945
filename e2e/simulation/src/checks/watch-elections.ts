import type { Election } from '../model/hazards';
import type { Environment } from '../scenario/environment';

interface ElectionRecord {
  readonly brokerName: string;
  readonly masterEpoch: number;
  readonly masterBrokerId?: number;
  readonly formerMasterBrokerId?: number;
  readonly cause: string;
  readonly because?: string;
  readonly lossRisk?: string;
  readonly candidates: readonly { readonly brokerId: number; readonly inSync: boolean }[];
}

/** The part of a controller that records elections. */
interface Recorder {
  readonly machine: {
    readonly elections: { readonly all: readonly ElectionRecord[] };
    onEvent(listener: (event: { readonly kind: string }) => void): void;
  };
}

/**
 * Fails the run on an election that no fault calls for, or that makes a learner master. Reports each election to the
 * model of losses.
 */
export function watchElections(environment: Environment): void {
  const { cluster, disruptions, losses } = environment;
  const seen = new Set<string>();
  const lastElected = new Map<string, string>();
  const kindOf = ({ brokerName, cause, lossRisk }: ElectionRecord): Election['kind'] => {
    if (lossRisk === 'forced' && (environment.has('unclean-elections') || cause === 'operator')) return 'forced';
    const isStopping = disruptions.isInEffect('stop', lastElected.get(brokerName) ?? '');
    return cause === 'operator' || cause === 'preferred' || isStopping ? 'planned' : 'failover';
  };
  const judge = (record: ElectionRecord, nameOf: (brokerId?: number) => string | undefined): void => {
    const { brokerName, masterEpoch, cause } = record;
    const mayLoseMessages = record.lossRisk === 'forced';
    const former = nameOf(record.formerMasterBrokerId);
    const elected = nameOf(record.masterBrokerId);
    const what = `epoch ${masterEpoch} of ${brokerName}, from ${former} to ${elected} (${cause})`;
    cluster.world.note(`election: ${what}${mayLoseMessages ? ', may lose messages' : ''}`);
    if (elected !== undefined) {
      const election = { group: brokerName, epoch: masterEpoch, atMs: cluster.world.now(), kind: kindOf(record) };
      const members = record.candidates.flatMap(({ brokerId, inSync }) => (inSync && nameOf(brokerId)) || []);
      const compared = disruptions.areStartingTogether ? [elected, ...members] : [elected];
      losses.elected({ ...election, former: lastElected.get(brokerName), elected, compared });
      lastElected.set(brokerName, elected);
    }
    if (cause !== 'operator' && cluster.learners.some(({ name }) => name === elected)) {
      environment.fail(`a learner was elected: ${what}`);
    }
    // These continue an election that was judged before.
    const lackedReports = cause === 'broker-request' && former === elected && mayLoseMessages;
    if (former === undefined || lackedReports || cause === 'longer-log' || cause === 'election-not-accepted') return;
    // A connection to a controller is replaced only after the heartbeat timeout ("Silent connections").
    const silenceMs = cause === 'master-unresponsive' ? environment.timeouts.controllerHeartBeatTimeoutMills : 0;
    if (!disruptions.mayDepose(former, silenceMs)) environment.fail(`needless election: ${what}`);
  };
  for (const node of cluster.controllers) {
    node.onCreated((controller) => {
      const { machine } = controller as unknown as Recorder;
      machine.onEvent(({ kind }) => {
        if (kind !== 'masterElected') return;
        for (const record of machine.elections.all) {
          const key = `${record.brokerName} ${record.masterEpoch}`;
          if (seen.has(key) || record.because === 'no-election') continue;
          seen.add(key);
          const members = controller.status().groups.get(record.brokerName)?.replicas;
          judge(record, (id = -1) => cluster.nodes.find(({ address }) => address === members?.get(id)?.address)?.name);
        }
      });
    });
  }
}
