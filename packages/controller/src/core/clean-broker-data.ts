import { ResponseCode } from '@batonmq/remoting';
import type { ReplicaGroupState } from './replica-group-state';
import type { CleanBrokerDataCommand } from './command';
import { succeed, reject, type Decision } from './decision';
import { ascending } from './event';
import { mayBeAlive } from './live-view';

/**
 * Removes only the specified brokers. RocketMQ drops the whole group with `isCleanLivingBroker`, or if the ids are `;`
 * (known-losses.md `clean-drops-group`). Otherwise follows controller.md 4.7.
 */
export function cleanBrokerData(group: ReplicaGroupState | undefined, command: CleanBrokerDataCommand): Decision {
  const { brokerName, cleanLivingBroker, live } = command;
  const text = command.brokerIds ?? '';
  const whole = text.trim() === '';
  const ids = whole ? [] : parseIds(text);
  if (ids === undefined) return rejected(`broker ids "${text}" are not numbers joined with ";"`);
  if (!cleanLivingBroker && whole && group?.masterBrokerId !== undefined) {
    return rejected(`Broker ${brokerName} is still alive, clean up failure`);
  }
  const living =
    group && !cleanLivingBroker ? ids.find((id) => mayBeAlive(live, group, id) && group.replicas.has(id)) : undefined;
  if (living !== undefined) return rejected(`Broker [${brokerName}, ${living}] is still alive, clean up failure`);
  if (group === undefined) return rejected(`Broker ${brokerName} is not existed,clean broker data failure.`);
  if (whole) return succeed({}, { kind: 'brokerDataCleaned', brokerName, brokerIds: undefined });
  const known = ids.filter((id) => group.replicas.has(id));
  return known.length === 0 ? succeed({}) : succeed({}, { kind: 'brokerDataCleaned', brokerName, brokerIds: known });
}

/**
 * Turns a request for a whole group into one for all its replicas, so that liveness decides instead of the recorded
 * master, which stays recorded after the last replica has stopped. The leader does this before proposing: a new rule in
 * {@link cleanBrokerData} would change the outcome of logged commands, and differ between releases.
 */
export function withExplicitIds(
  group: ReplicaGroupState | undefined,
  command: CleanBrokerDataCommand,
): CleanBrokerDataCommand {
  if (group === undefined || command.cleanLivingBroker || command.brokerIds?.trim()) return command;
  if (group.masterBrokerId !== undefined && mayBeAlive(command.live, group, group.masterBrokerId)) return command;
  return { ...command, brokerIds: [...group.replicas.keys()].join(';') };
}

function parseIds(text: string): number[] | undefined {
  const ids = text.split(';').map((item) => (/^\d{1,15}$/.test(item) ? Number(item) : undefined));
  // Ignore a trailing `;`, like Java's split.
  if (ids.length > 1 && text.endsWith(';')) ids.pop();
  const numbers = ids.filter((id) => id !== undefined);
  return numbers.length === ids.length && numbers.length > 0 ? ascending(numbers) : undefined;
}

function rejected(remark: string): Decision {
  return reject(ResponseCode.CONTROLLER_INVALID_CLEAN_BROKER_METADATA, remark);
}
