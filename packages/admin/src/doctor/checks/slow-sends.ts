import { readSymptoms } from '@batonmq/protocol';
import { finding, type Check, type Finding } from '../finding';

const KINDS = { disk: 'sends-slow-disk', process: 'sends-slow-process', unknown: 'sends-slow' } as const;

/** Reports masters whose sends stay slow, with what they wait for. */
export const slowSends: Check = ({ brokers, replicaGroups }) =>
  brokers.flatMap(({ address, brokerName: name, status }): Finding[] => {
    const { slowSends: slow } = readSymptoms(status?.get('batonmqSymptoms'));
    if (slow === undefined) return [];
    const key = `latency of ${name}`;
    const values = { name, address, count: slow.count, ms: slow.meanMs, seconds: Math.round(slow.spanMs / 1000) };
    if (slow.cause !== 'replica') return [finding(KINDS[slow.cause], key, values)];
    const { inSync = [], notInSync = [] } = replicaGroups?.get(name) ?? {};
    const replica = [...inSync, ...notInSync].find(({ brokerId }) => brokerId === slow.slaveId);
    const slave = replica?.brokerAddress ?? slow.slaveAddress ?? '?';
    return [finding('sends-slow-replica', key, { ...values, slave })];
  });

/** Whether a warning about slow sends only repeats a problem with the same broker's disk. */
export function isAboutHungDisk({ kind, values }: Finding, problems: readonly Finding[]): boolean {
  const own = problems
    .flatMap((one) => [one, ...one.symptoms])
    .filter((one) => one.values['address'] === values['address']);
  return (
    kind === 'sends-slow-disk' && own.some((one) => one.kind === 'sync-overdue' || one.values['reason'] === 'disk-hung')
  );
}
