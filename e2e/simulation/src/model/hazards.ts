import type { Fault } from '../faults/fault';
import type { Disruptions } from './disruptions';
import type { Hazard } from './guarantees';
import type { WrittenRecord } from './written-records';

/** An election as a controller recorded it. Brokers are named after their machines. */
export interface Election {
  readonly group: string;
  readonly epoch: number;
  readonly atMs: number;
  /** The last broker that was elected before. */
  readonly former: string | undefined;
  readonly elected: string;
  /** The replicas that it must not do worse than: itself, and all members if they have just started together. */
  readonly compared: readonly string[];
  /** `forced`: the operator has allowed it to lose messages. `planned`: a switch, or a graceful stop of the master. */
  readonly kind: 'forced' | 'planned' | 'failover';
}

type Written = Pick<WrittenRecord, 'group' | 'broker' | 'epoch' | 'atMs' | 'copies'>;

const LOSES_UNSYNCED: readonly Fault['kind'][] = ['crash', 'crash-all', 'bad-disk', 'full-disk'];

/**
 * The columns of the table of guarantees that explain why a record is gone. There are none if every replica that was
 * elected since had copied the record, and no fault took it from that replica's disk, or if it should have yielded to
 * such a replica.
 */
export function hazardsOf(record: Written, elections: readonly Election[], disruptions: Disruptions): Hazard[] {
  const lacking = elections.filter(
    ({ group, epoch, compared }) =>
      group === record.group && epoch > record.epoch && !compared.some((name) => mustHave(name, record, disruptions)),
  );
  const [first] = lacking;
  if (first === undefined) return [];
  const involved = [record.broker, first.former, first.elected];
  const isPlanned = first.kind === 'planned' && !disruptions.mayPreventHandover(involved, first.atMs);
  const hazards: Hazard[] = [isPlanned ? 'planned-switch' : 'failover'];
  if (lacking.some(({ kind }) => kind === 'forced')) hazards.push('forced-election');
  if (disruptions.began(['crash-all'], record.broker, record.atMs, Infinity)) hazards.push('power-loss');
  return hazards;
}

function mustHave(broker: string, { copies }: Written, disruptions: Disruptions): boolean {
  const copy = copies.get(broker);
  if (copy === undefined || disruptions.began(['replace-disk'], broker, copy.writtenMs, Infinity)) return false;
  const wasDiskFaulty = disruptions.wasInEffect(['bad-disk', 'full-disk'], broker, copy.writtenMs);
  return !wasDiskFaulty && !disruptions.began(LOSES_UNSYNCED, broker, copy.writtenMs, copy.syncedMs);
}
