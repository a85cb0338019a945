import { FOREVER_MS, HA_PORT, type ThreeMachines } from './three-machines';

/** Faults of one machine that never heal. */
export const MACHINE_FAULTS: Record<string, (site: ThreeMachines, machine: number) => void> = {
  'a disk that is 93 % full': (site, machine) => site.occupy(machine, 0.93),
  'a disk that fails every write': (site, machine) => site.broker(machine).machine.disk.failWrites('DISK_FULL'),
  'no free inodes': (site, machine) => {
    site.broker(machine).machine.disk.hasFreeInodes = false;
  },
  'a hung disk': (site, machine) => site.broker(machine).machine.disk.hangSyncs(FOREVER_MS),
  'a closed replication port': (site, machine) => site.cluster.world.closePort(`broker-${machine}`, HA_PORT),
  'no links to the other servers': (site, machine) => {
    const others = [1, 2, 3].filter((one) => one !== machine);
    site.cluster.partition(site.serversOn(machine), [...site.serversOn(...others), 'proxy']);
  },
  'no links to the other servers but the proxy': (site, machine) => {
    const others = [1, 2, 3].filter((one) => one !== machine);
    site.cluster.partition(site.serversOn(machine), site.serversOn(...others));
  },
};
