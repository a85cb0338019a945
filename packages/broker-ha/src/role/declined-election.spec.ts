import { World } from '@batonmq/simulator';
import { brokerMachine } from '../../test/stubs/broker-machine';
import { DeclinedElection } from './declined-election';

// The fixture of a whole store lacks this file. See docs/decisions/0042-format-version.md before changing the bytes.
const FORMAT_1 = '[2594500483,{"epoch":3,"offset":100}]\n';

it('reads and writes the file of format 1', () => {
  const host = new World({ seed: 1 }).machine('broker').boot();
  host.files.replace('/old', FORMAT_1);
  const old = new DeclinedElection(host, '/old');
  old.load();
  expect(old.offsetIn(3)).toBe(100);
  new DeclinedElection(host, '/new').save(3, 100);
  expect(String(host.files.readAll('/new'))).toBe(FORMAT_1);
});

it('applies only to the epoch that was given up, even if the disk fails', () => {
  const { host, machine } = brokerMachine();
  const declined = new DeclinedElection(host, '/declined');
  machine.disk.failWrites('FILE_IO');

  declined.save(3, 100);

  expect([2, 3, 4].map((epoch) => declined.offsetIn(epoch))).toEqual([undefined, 100, undefined]);
});

it('stays cleared after a power loss', () => {
  const { host, machine } = brokerMachine();
  const declined = new DeclinedElection(host, '/declined');
  declined.save(3, 100);

  declined.clear();
  machine.crash();
  const restarted = new DeclinedElection(machine.boot(), '/declined');
  restarted.load();

  expect(restarted.offsetIn(3)).toBeUndefined();
});
