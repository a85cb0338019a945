import { textOf, type Logger } from '@batonmq/host';
import type { Command } from '../core/command';
import { policyCandidates, withPolicyChoice } from '../core/policy-candidates';
import type { ControllerStateMachine } from '../core/state-machine';
import type { ElectionPolicy } from '../election-policy';

/**
 * Adds the policy's choice to a command that is about to be proposed. Never throws: a faulty policy must not stop a
 * failover.
 */
export function applyPolicy(
  policy: ElectionPolicy,
  command: Command,
  machine: ControllerStateMachine,
  log: Pick<Logger, 'info' | 'error'>,
): Command {
  const group = machine.groups.get(command.brokerName);
  if (group === undefined) return command;

  const { clusterName, brokerName, replicas } = group;
  const candidates = policyCandidates(command, (one) => machine.decide(one))
    .filter((one) => one.clusterName === clusterName)
    .map(({ brokerId, epoch, maxOffset, electionPriority }) => {
      return { brokerId, address: replicas.get(brokerId)?.address ?? '', epoch, maxOffset, electionPriority };
    });
  const ids = candidates.map(({ brokerId }) => brokerId);
  if (ids.length === 0) return command;

  const fail = (why: { error: string } | { reason: string }): Command => {
    log.error({ brokerName, candidates: ids, ...why }, 'the election policy failed; electing the first candidate');
    return command;
  };

  try {
    const brokerId = policy({ clusterName, brokerName, candidates });
    if (brokerId === undefined) return command;
    if (!ids.includes(brokerId)) {
      // An async policy returns a promise, whose rejection would otherwise end the process.
      Promise.resolve(brokerId).catch(() => {});
      return fail({ reason: `expected the id of a candidate, found ${String(brokerId)}` });
    }

    log.info({ brokerName, candidates: ids, brokerId }, 'the election policy has chosen a master');
    return withPolicyChoice(command, brokerId);
  } catch (error) {
    return fail({ error: textOf(error) });
  }
}
