// How an operator's election policy takes part in an election (docs/internals/replication.md, "Who is elected").
//
// Every controller evaluates every command, but a policy is arbitrary code that may differ between controllers.
// Therefore only the leader runs the policy, before it proposes the command, and writes the result into the command's
// live view. When the command is applied, `chooseMaster` accepts that result only if the replica is still as safe as
// the built-in choice.
import type { Command } from './command';
import type { Decision } from './decision';
import type { LiveBroker } from './live-view';

/** The command with a policy's choice in it. */
export function withPolicyChoice(command: Command, policyChoice: number): Command {
  return 'live' in command ? { ...command, live: { ...command.live, policyChoice } } : command;
}

/**
 * The replicas among which a policy may choose, with the built-in choice first. Empty if the command leaves no choice
 * of a master to the controller. Evaluates the rules for each replica instead of repeating them here.
 */
export function policyCandidates(command: Command, decide: (command: Command) => Decision): LiveBroker[] {
  if (!('live' in command)) return [];
  const builtIn = chosenIn(decide(command));
  if (builtIn === undefined) return [];
  const { alive } = command.live;
  const isAccepted = ({ brokerId }: LiveBroker): boolean =>
    brokerId !== builtIn && chosenIn(decide(withPolicyChoice(command, brokerId))) === brokerId;
  return [...alive.filter(({ brokerId }) => brokerId === builtIn), ...alive.filter(isAccepted)];
}

function chosenIn({ events }: Decision): number | undefined {
  const election = events.find((event) => event.kind === 'masterElected');
  return election?.because === 'best' && election.ground !== 'forced' ? election.masterBrokerId : undefined;
}
