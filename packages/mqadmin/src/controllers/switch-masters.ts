import { ClientError, type SwitchGoal } from '@batonmq/admin';
import type { MasterSwitch, PlacedReplica } from '@batonmq/admin/internals';
import { codeOf, textOf } from '@batonmq/host';
import { flag, text } from '../cli/flags';
import { subcommand } from '../cli/subcommand';
import { controllers } from './groups';

export const switchMasters = subcommand({
  destructive: true,
  flags: {
    controllerAddress: controllers,
    machine: text('--drainMachine <name>', 'move all masters off this machine: a machineName, or a broker host'),
    zone: text('--drainZone <name>', 'move all masters out of this zone'),
    spread: flag('--spread', 'even out the masters per machine and zone'),
  },
  async run({ admin, confirmAction, printNote }, { machine, zone, spread }) {
    const { switches, obstacles } = await admin.planSwitches(goalOf(machine, zone, spread));
    for (const { brokerName, from, to } of switches) {
      if (from.priority < to.priority) {
        printNote(
          `${brokerName} returns to ${from.address} after 30 s, by brokerElectionPriority: stop it before then`,
        );
      }
    }
    for (const obstacle of obstacles) printNote(obstacle);

    try {
      if (switches.length > 0) await confirmAction(...switches.map((one) => `switch ${describe(one)}`));
    } catch (error) {
      // A preview fails if the real run would, so that a script can rely on it.
      if (codeOf(error) !== 'DRY_RUN' || obstacles.length === 0) throw error;
      return { json: { switches: [], problems: obstacles }, lines: [textOf(error)], failed: true };
    }

    const done: MasterSwitch[] = [];
    const problems = [...obstacles];
    for (const one of switches) {
      try {
        await admin.electMaster(one.cluster, one.brokerName, one.to.brokerId);
        done.push(one);
      } catch (error) {
        problems.push(`could not switch ${describe(one)}: ${textOf(error)}`);
        printNote(problems.at(-1) as string);
      }
    }

    const summary = `Switches: ${done.length} of ${switches.length}. Problems: ${problems.length}.`;
    return {
      json: { switches: done, problems },
      lines: [...done.map((one) => `switched ${describe(one)}`), summary],
      failed: problems.length > 0,
    };
  },
});

function goalOf(machine: string | undefined, zone: string | undefined, spread: boolean): SwitchGoal {
  const goals: SwitchGoal[] = spread ? [{ kind: 'spread' }] : [];
  if (machine !== undefined) goals.push({ kind: 'drain', domain: 'machine', name: machine });
  if (zone !== undefined) goals.push({ kind: 'drain', domain: 'zone', name: zone });
  const [goal] = goals;
  if (goal !== undefined && goals.length === 1) return goal;
  throw new ClientError('BAD_OPTION', 'exactly one of --drainMachine, --drainZone and --spread is needed');
}

const where = ({ address, zone }: PlacedReplica): string => (zone === undefined ? address : `${address} (${zone})`);
const describe = ({ brokerName, from, to }: MasterSwitch): string =>
  `${brokerName} from ${where(from)} to ${where(to)}`;
