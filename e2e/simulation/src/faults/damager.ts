import type { Broker } from '@batonmq/broker';
import { Prng } from '@batonmq/simulator';
import type { SimulatedCluster, SimulatedNode } from '@batonmq/testing';
import { damageFile, filesByKind, type FileKind } from './damage';
import type { Fault } from './fault';

const LOG: FileKind = 'a commit log file';
const IN_PLACE = ['a flipped bit', 'a zeroed block', 'a read error'];

/** One damage to one file of a broker. The file is chosen first, so that an older version of it exists later. */
export class Damager {
  private readonly prng: Prng;
  private readonly path: string | undefined;
  private readonly older: Buffer | undefined;

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly node: SimulatedNode<Broker>,
    private readonly fault: Extract<Fault, { kind: 'damage' }>,
  ) {
    this.prng = new Prng(cluster.world.seed).split('damage');
    const files = node.service?.core.host.files;
    if (files === undefined) return;
    // Deleting the identity is how an operator asks for a new one.
    const isFit = (kind: FileKind): boolean =>
      (kind === LOG) === fault.isInLog && !(kind === 'the identity' && fault.how === 'deletion');
    const kinds = [...filesByKind(files)].filter(([kind]) => isFit(kind));
    if (kinds.length === 0) return;
    this.path = this.prng.pick(this.prng.pick(kinds)[1]);
    if (fault.how === 'an older version' || fault.isInLog) this.older = files.readAll(this.path);
  }

  /** Whether the broker runs, and another member of the SyncStateSet has all that the damage can destroy. */
  get isSurvivable(): boolean {
    const { cluster, node } = this;
    const own = node.service;
    if (own === undefined || own.role.current === 'none') return false;
    const isCopy = ({ name, service }: SimulatedNode<Broker>): boolean =>
      name !== node.name &&
      cluster.candidates().includes(cluster.brokerIdOf(name) ?? -1) &&
      service?.role.epoch === own.role.epoch &&
      service.store.dispatchedOffset() >= own.store.log.maxOffset();
    const hasAllKept = ({ service }: SimulatedNode<Broker>): boolean => service?.core.kept.state === 'complete';
    if (this.path?.startsWith('/store/kept') === true) {
      return cluster.brokers.some((one) => isCopy(one) && hasAllKept(one));
    }
    return !this.fault.isInLog || cluster.brokers.some(isCopy);
  }

  /** If the end of the log is gone, what a running broker went on to append would have no other copy yet. */
  get when(): 'running' | 'killed' | 'stopped' {
    const { when, isInLog, how } = this.fault;
    return when === 'running' && isInLog && !IN_PLACE.includes(how) && this.isNewest ? 'killed' : when;
  }

  /** Leaves a broker that does not run as it is. */
  apply(): void {
    const { node, path, fault } = this;
    if (path === undefined) return;
    // Damage is made by writing to the file.
    node.machine.disk.heal();
    const running = node.service?.core.host.files;
    const files = running ?? node.machine.boot().files;
    // An empty directory looks like a disk that is not mounted, which stops the start.
    const isOnlyLogFile = fault.isInLog && files.list('/store/commitlog').length === 1;
    const how = fault.how === 'deletion' && isOnlyLogFile ? 'truncation' : fault.how;
    const at = damageFile(node.machine, files, path, how, this.older, this.prng);
    this.cluster.world.note(`damage: ${how} at ${at} of ${path} on ${node.name}`);
    if (running === undefined) node.kill();
  }

  private get isNewest(): boolean {
    const log = this.node.service?.store.log;
    return log === undefined || Number(this.path?.slice(-20)) + log.fileSize > log.maxOffset();
  }
}

/** Reads the whole log, which starts the repair of any damage in it. @returns whether it has none */
export function isLogIntact({ store: { log, damage } }: Broker): boolean {
  let at = Math.max(0, log.minOffset());
  for (let bytes = log.read(at, 1 << 20); bytes !== undefined; bytes = log.read(at, 1 << 20)) at += bytes.length;
  return at >= log.writtenOffset() && damage.ranges.length === 0;
}
