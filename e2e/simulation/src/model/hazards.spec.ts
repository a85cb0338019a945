import type { Fault } from '../faults/fault';
import { Disruptions } from './disruptions';
import { hazardsOf, type Election } from './hazards';

type Copy = 'no' | 'an unsynced' | 'a synced';

it.each<[Election['kind'], Copy, Fault['kind'], string, string[]]>([
  ['failover', 'no', 'kill', 'broker-1', ['failover']],
  ['failover', 'an unsynced', 'kill', 'broker-1', []],
  ['failover', 'an unsynced', 'crash', 'broker-1', []],
  ['failover', 'an unsynced', 'crash', 'broker-2', ['failover']],
  ['failover', 'an unsynced', 'crash-all', 'broker-3', ['failover', 'power-loss']],
  ['failover', 'a synced', 'crash-all', 'broker-3', []],
  ['failover', 'a synced', 'replace-disk', 'broker-2', ['failover']],
  ['forced', 'no', 'kill', 'broker-1', ['failover', 'forced-election']],
  ['forced', 'a synced', 'kill', 'broker-1', []],
  ['planned', 'no', 'slow-disk', 'controller-1', ['planned-switch']],
  ['planned', 'no', 'kill', 'broker-3', ['planned-switch']],
  ['planned', 'no', 'isolate', 'controller-1', ['failover']],
  ['planned', 'no', 'freeze', 'broker-1', ['failover']],
])('%s election of broker-2 with %s copy, after %s of %s: %j', (kind, copy, fault, name, expected) => {
  const disruptions = new Disruptions(() => 30);
  disruptions.begin(fault, { name, kind: name.replace(/-\d/, '') });
  const syncedMs = copy === 'a synced' ? 20 : Infinity;
  const copies = new Map(copy === 'no' ? [] : [['broker-2', { writtenMs: 11, syncedMs }]]);
  const record = { group: 'a', broker: 'broker-1', epoch: 1, atMs: 10, copies };
  const election = {
    group: 'a',
    epoch: 2,
    atMs: 40,
    former: 'broker-1',
    elected: 'broker-2',
    compared: ['broker-2'],
    kind,
  };
  expect(hazardsOf(record, [election], disruptions)).toEqual(expected);
});
