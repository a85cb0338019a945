import { createHash } from 'node:crypto';
import { Prng } from '@batonmq/simulator';
import { encodeCommand, RULES_VERSION, type Command } from '../src/core/command';
import type { LiveView } from '../src/core/live-view';
import { requestedElection, type ElectionRequest } from '../src/core/requested-election';
import { ControllerStateMachine, decodeOutcome } from '../src/core/state-machine';
import { addressOf, checkCodeOf, CLUSTER, NAME as brokerName } from './group-states';

/**
 * Never change a released entry. A change of the rules needs a new version, while the commands of earlier ones keep
 * their outcomes.
 */
const DIGESTS: Record<number, string> = { 2: '72da12ff627ae1b4' };
const IDS = [1, 2, 3];

/** A plausible next command, so that the commands reach every rule. */
function nextCommand(machine: ControllerStateMachine, random: Prng): Command {
  const {
    masterBrokerId = -1,
    masterEpoch = 0,
    syncStateSetEpoch = 0,
    lastMaster,
  } = machine.groups.get(brokerName) ?? {};
  const sometimes = <T>(value: T): T | undefined => (random.chance(0.25) ? value : undefined);
  const alive = IDS.filter(() => random.chance(0.7)).map((brokerId) => ({
    clusterName: CLUSTER,
    brokerId,
    electionPriority: random.int(2),
    maxOffset: random.int(3),
    epoch: sometimes(0) ?? lastMaster?.epoch ?? -1,
    assignedEpoch: sometimes(0) ?? masterEpoch,
    hasLostTail: sometimes(true),
    isDamaged: sometimes(true),
    isStopping: sometimes(true),
    sinceRestartMs: random.pick([0, 9999, 10_000, undefined]),
    isStale: sometimes(sometimes(true)),
  }));
  const live: LiveView = { alive, lost: [], isInGracePeriod: random.chance(0.1) };
  const brokerId = random.pick(IDS);
  const context = { unclean: random.chance(0.1), live };
  const elect = (more: Partial<ElectionRequest>): Command =>
    requestedElection({ brokerName, brokerId: -1, designateElect: false, ...more }, context);
  const syncStateSet = IDS.filter((id) => id === masterBrokerId || random.chance(0.6));
  const settings = {
    acceptsElections: random.chance(0.9),
    ackReplicas: random.pick([undefined, 1, 2]),
    learner: sometimes(sometimes(true)),
  };
  return random.pick<Command>([
    elect({}),
    elect({ brokerId, designateElect: random.chance(0.5), unclean: context.unclean }),
    { kind: 'passOverMaster', brokerName, ifMasterEpoch: masterEpoch, ...context },
    elect({ brokerId: masterBrokerId, acceptedEpoch: masterEpoch, holdsConfirmOffset: sometimes(true) }),
    elect({ brokerId: masterBrokerId, declinedEpoch: masterEpoch }),
    elect({ brokerId: masterBrokerId, resignedEpoch: masterEpoch }),
    {
      kind: 'alterSyncStateSet',
      brokerName,
      masterBrokerId,
      masterEpoch,
      syncStateSet,
      syncStateSetEpoch,
      heldConfirmOffset: sometimes(1),
      syncedOffset: sometimes(1),
      live,
    },
    { kind: 'registerBroker', brokerName, brokerId, brokerAddress: addressOf(brokerId), ...settings, live },
    {
      kind: 'applyBrokerId',
      clusterName: CLUSTER,
      brokerName,
      appliedBrokerId: brokerId,
      registerCheckCode: checkCodeOf(brokerId),
    },
  ]);
}

it('the commands of a version keep their outcomes', () => {
  const machine = new ControllerStateMachine();
  const random = new Prng(1);
  const digest = createHash('sha256');
  for (let count = 0; count < 3000; count++) {
    const { code } = decodeOutcome(machine.apply(encodeCommand(nextCommand(machine, random))));
    const { masterBrokerId, masterEpoch, syncStateSet, syncStateSetEpoch, lossyEpoch, unprovenEpoch } =
      machine.groups.get(brokerName) ?? {};
    digest.update(
      JSON.stringify([code, masterBrokerId, masterEpoch, syncStateSet, syncStateSetEpoch, lossyEpoch, unprovenEpoch]),
    );
  }
  expect(digest.digest('hex').slice(0, 16)).toBe(DIGESTS[RULES_VERSION]);
});

it('a command of another version stops the controller instead of being skipped', () => {
  const command = Buffer.from(JSON.stringify({ v: RULES_VERSION + 1, kind: 'electMaster', brokerName }));
  expect(() => new ControllerStateMachine().apply(command)).toThrow(
    expect.objectContaining({ code: 'COMMAND_UNSUPPORTED' }),
  );
});
