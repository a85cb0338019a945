import type { Broker } from '@batonmq/broker';
import { RemotingClient, RequestCode } from '@batonmq/remoting';
import { BROKER_NAME, CLUSTER_NAME, type SimulatedCluster, type SimulatedNode } from '@batonmq/testing';
import { WireClient } from '../clients/wire-client';
import { Damager } from './damager';
import { DataLossGuard } from './data-loss-guard';
import {
  BROKER_PORTS,
  SLOW_ROUND_TRIP_MS,
  type Direction,
  type Fault,
  type LastingFault,
  type Peers,
  type PlannedFault,
  type Target,
} from './fault';
import { restartSite } from './site-restart';
import { chooseNode, chooseNodes, controllerLeader } from './targets';
import { UntrustedPeer } from './untrusted-peer';

const STRANGER = 'stranger';
const CHECKSUM_LAG_MS = 1500;
/** How long an overloaded controller takes to accept a connection. */
const OVERLOADED_ACCEPT_MS = 300;
/** What the model is told about each node of a lasting fault. */
const LASTING = {
  dead: { kind: 'kill', target: 'replica', downMs: Infinity },
  partitioned: { kind: 'isolate', target: 'replica', from: 'all', direction: 'both' },
  slow: { kind: 'slow-link', target: 'replica', ms: SLOW_ROUND_TRIP_MS / 2 },
} as const;

/** Injects planned faults during a simulation, within the fault model documented at `Fault`. */
export class FaultRunner {
  private readonly guard: DataLossGuard;
  private readonly operator: WireClient;
  /** Processes that are shutting down; a paused one can take long. */
  private readonly stopping = new Set<SimulatedNode['service']>();
  private isDisturbed = false;
  private over = false;
  private untrustedPeer: UntrustedPeer | undefined;
  /** Faults and operator actions that end by themselves, and have not yet. */
  private pending = 0;

  constructor(
    private readonly cluster: SimulatedCluster,
    /** Machines of clients. */
    private readonly clients: readonly string[],
    /** Called for each fault that the fault model admits. */
    private readonly onFault: (fault: Fault, node: SimulatedNode) => void = () => {},
  ) {
    this.guard = new DataLossGuard(cluster);
    const host = cluster.client('fault-runner');
    const transport = { host, remoting: new RemotingClient(host), note: (text: string) => cluster.world.note(text) };
    this.operator = new WireClient(transport, () => chooseNode(cluster, 'controller-leader', 0).address);
  }

  start(faults: readonly PlannedFault[]): void {
    for (const { atMs, fault, random } of faults) {
      this.cluster.world.after(atMs, () => {
        const node = chooseNode(this.cluster, targetOf(fault), random);
        if (!this.over && this.admits(fault, node)) this.injectNow(fault, node);
      });
    }
  }

  /** Injects a fault that the caller knows to be within the fault model. */
  injectNow(fault: Fault, node: SimulatedNode): void {
    if (this.over) throw new Error(`the round has ended, so nothing would heal the fault "${fault.kind}"`);
    this.cluster.world.note(`fault: ${JSON.stringify(fault)} ${node.name}`);
    if (fault.kind !== 'heal') this.onFault(fault, node);
    this.isDisturbed ||= fault.kind !== 'heal' && fault.kind !== 'clock' && node.kind !== 'namesrv';
    this.inject(fault, node);
  }

  /** Injects a fault that lasts until `end`. */
  startLasting(lasting: LastingFault, random: number): void {
    const { cluster } = this;
    const { how } = lasting;
    const nodes = chooseNodes(cluster, lasting, random);
    const names = nodes.map(({ name }) => name);
    const fault = LASTING[how];
    cluster.world.note(`lasting fault: ${names.join(', ')} ${how}`);
    for (const node of nodes) {
      this.onFault(fault, node);
      const others = this.peers('all', node).filter((name) => !names.includes(name));
      if (fault.kind === 'isolate') this.partition([node.name], others, 'both');
      else if (fault.kind === 'kill' || node.kind === 'broker') this.inject(fault, node);
      else for (const name of others) cluster.world.slowLink(node.name, name, fault.ms);
    }
  }

  /**
   * Kills the next broker that truncates its log, `afterMs` later, and restarts it at once. Most truncations happen
   * during the recovery, so this outlasts `end`.
   * @returns stops waiting for a truncation
   */
  restartAfterTruncation(afterMs: number): () => void {
    let isArmed = true;
    const restart = (node: SimulatedNode): void => {
      if (!node.machine.running) return;
      this.cluster.world.note(`fault: restart after a truncation ${node.name}`);
      this.onFault({ kind: 'kill', target: 'replica', downMs: 0 }, node);
      this.isDisturbed = true;
      node.start();
    };
    for (const node of this.cluster.brokers) {
      const watch = ({ store }: Broker): void =>
        // oxlint-disable-next-line batonmq/no-own-recovery -- times a fault, and keeps no state
        void store.onTruncate(() => {
          if (isArmed) this.later(afterMs, () => restart(node));
          isArmed = false;
        });
      if (node.service !== undefined) watch(node.service);
      node.onCreated(watch);
    }
    return () => {
      isArmed = false;
    };
  }

  /** Stops injecting faults, heals the network and disks, and restarts stopped nodes. */
  end(): void {
    this.over = true;
    const { cluster } = this;
    cluster.heal();
    // Its heartbeats would count for as long as its connections stay open.
    if (this.untrustedPeer !== undefined) cluster.world.machine(STRANGER).kill();
    for (const node of cluster.nodes) {
      node.machine.disk.heal();
      // A pending shutdown must not complete during recovery.
      if (node.machine.running && this.stopping.has(node.service)) {
        this.onFault({ kind: 'kill', target: 'replica', downMs: 0 }, node);
        node.kill();
      }
      if (!node.machine.running) node.start();
    }
  }

  /** Whether all pauses, clock jumps and operator actions are over. */
  isIdle(): boolean {
    return this.pending === 0;
  }

  /** As a service manager would: a start that met a disk fault can fail after the disk has healed. */
  restartFailedStarts(): void {
    for (const node of this.cluster.nodes) if (node.problem?.includes('(simulated)')) node.start();
  }

  private admits({ kind }: Fault, node: SimulatedNode): boolean {
    const { cluster } = this;
    switch (kind) {
      case 'crash':
      case 'bad-disk':
      case 'full-disk':
        return this.guard.admit(node);
      case 'crash-all':
        return this.guard.admitAll();
      case 'replace-disk': {
        // A disturbed master may have asked to shrink the set to itself. Only an operator can recover from losing that
        // disk.
        const masterId = cluster.groupState()?.masterBrokerId;
        const isElected = masterId === undefined || masterId === cluster.brokerIdOf(node.name);
        const mayBeMaster = cluster.controllers.length > 0 && isElected;
        return !(mayBeMaster && this.isDisturbed) && this.guard.admit(node);
      }
      case 'lose-store':
        // Committed entries must survive on a majority.
        return cluster.controllers.length >= 3 && cluster.controllersAreHealthy();
      case 'switch':
        return node.machine.running && controllerLeader(cluster) !== undefined && !isLearner(cluster, node);
      case 'impersonate':
        return node.machine.running && cluster.master !== undefined;
      default:
        return true;
    }
  }

  private inject(fault: Fault, node: SimulatedNode): void {
    const { cluster } = this;
    const { machine } = node;
    switch (fault.kind) {
      case 'heal':
        return cluster.heal();
      case 'kill':
        node.kill();
        return this.startLater(node, fault.downMs);
      case 'kill-all':
        for (const broker of cluster.brokers) this.inject({ ...fault, kind: 'kill', target: 'replica' }, broker);
        return;
      case 'crash-all':
        for (const broker of cluster.brokers) {
          broker.crash(fault);
          this.startLater(broker, fault.downMs * (1 + cluster.world.random.next()));
        }
        return;
      case 'site':
        return restartSite(cluster, fault, this.onFault);
      case 'stop':
        return this.stop(node, fault.downMs);
      case 'crash':
        node.crash(fault);
        return this.startLater(node, fault.downMs);
      case 'freeze':
        machine.freeze(fault.ms);
        return this.later(fault.ms, () => {});
      case 'isolate':
        return this.partition([node.name], this.peers(fault.from, node), fault.direction);
      case 'split':
        return this.split(fault.mask, fault.direction);
      case 'slow-link':
        for (const other of cluster.brokers) {
          if (other !== node) cluster.world.slowLink(node.name, other.name, fault.ms);
        }
        return;
      case 'reset':
        return this.reset(node, fault);
      case 'hung-sync':
        machine.disk.hangSyncs(cluster.world.now() + fault.ms);
        return this.later(fault.ms, () => {});
      case 'close-ports':
        return this.closePorts(node, BROKER_PORTS[fault.ports]);
      case 'pause-controllers':
        return this.pauseControllers(fault);
      case 'lose-controllers':
        for (const { name } of cluster.controllers) cluster.loseStore(name);
        for (const controller of cluster.controllers) controller.start();
        return;
      case 'slow-disk':
        return machine.disk.slow(fault.ms);
      case 'bad-disk':
        if (fault.failure === 'syncs') machine.disk.failSyncs();
        else machine.disk.failWrites('FILE_IO');
        return this.healDiskLater(node, fault.ms);
      case 'full-disk':
        machine.disk.failWrites('DISK_FULL');
        return this.healDiskLater(node, fault.ms);
      case 'crowded-disk':
        return this.crowd(node, fault);
      case 'replace-disk':
        return this.replaceDisk(node, fault);
      case 'damage':
        return this.damage(node, fault);
      case 'switch':
        return this.elect(node);
      case 'lose-store':
        cluster.loseStore(node.name);
        return this.startLater(node, fault.downMs);
      case 'clock':
        machine.shiftWallClock(fault.aheadMs);
        return this.later(fault.ms, () => machine.shiftWallClock(-fault.aheadMs));
      case 'impersonate':
        return this.impersonate(node, fault.ms);
      default:
        return fault satisfies never;
    }
  }

  private reset(node: SimulatedNode, { from, seenBy }: Extract<Fault, { kind: 'reset' }>): void {
    const peers = this.peers(from, node);
    if (seenBy !== 'peers') node.machine.resetConnections(peers);
    if (seenBy === 'node') return;
    for (const name of peers) this.cluster.world.machine(name).resetConnections([node.name]);
  }

  private closePorts({ name, address }: SimulatedNode, offsets: readonly number[]): void {
    const listenPort = Number(address.split(':')[1]);
    for (const offset of offsets) this.cluster.world.blockPort(name, listenPort + offset);
  }

  private pauseControllers({ ms, overloadMs }: Extract<Fault, { kind: 'pause-controllers' }>): void {
    for (const { machine } of this.cluster.controllers) {
      machine.freeze(ms);
      machine.slowAccepts(OVERLOADED_ACCEPT_MS);
      this.later(ms + overloadMs, () => machine.slowAccepts(0));
    }
  }

  private crowd({ machine: { disk } }: SimulatedNode, { ms, percent }: Extract<Fault, { kind: 'crowded-disk' }>): void {
    // Usage is rounded up to a whole percent.
    disk.foreignBytes = (disk.capacityBytes * (percent - 0.5)) / 100;
    this.later(ms, () => {
      disk.foreignBytes = 0;
    });
  }

  private impersonate(replica: SimulatedNode, ms: number): void {
    const { cluster } = this;
    const master = chooseNode(cluster, 'master', 0);
    const [host = '', port] = master.address.split(':');
    this.untrustedPeer ??= new UntrustedPeer(cluster.client(STRANGER));
    this.untrustedPeer.start({
      ha: { host, port: Number(port) + 1 },
      brokerId: cluster.brokerIdOf(replica.name) ?? 0,
      master: { clusterName: CLUSTER_NAME, brokerName: BROKER_NAME, brokerAddr: master.address },
      masterId: cluster.brokerIdOf(master.name) ?? 0,
      controllers: cluster.controllers.map(({ address }) => address),
      nameServers: cluster.nameServers.map(({ address }) => address),
    });
    replica.machine.freeze(ms);
    this.later(ms, () => this.untrustedPeer?.stop());
  }

  private stop(node: SimulatedNode, downMs: number): void {
    this.stopping.add(node.service);
    void node.stop().then(() => this.startLater(node, downMs));
  }

  private replaceDisk(node: SimulatedNode, { downMs, promote }: { downMs: number; promote: boolean }): void {
    node.machine.disk.heal();
    const { files } = node.machine.boot();
    files.removeTree('/store');
    files.syncDir('/');
    node.kill();
    this.startLater(node, downMs);
    if (promote) this.electWhenInSync(node);
  }

  private damage(target: SimulatedNode, fault: Extract<Fault, { kind: 'damage' }>): void {
    const node = this.cluster.brokers.find((one) => one === target);
    if (node === undefined) return;
    const damager = new Damager(this.cluster, node, fault);
    const applyAndRestart = (): void => {
      damager.apply();
      this.later(fault.ms, () => {
        if (!node.machine.running) node.start();
        if (fault.promote) this.electWhenInSync(node);
      });
    };
    const attempt = (): void => {
      if (!damager.isSurvivable || this.stopping.has(node.service)) return this.later(10, attempt);
      // A shutdown can take longer than the recovery may.
      const when = damager.when === 'stopped' && this.over ? 'killed' : damager.when;
      this.onFault(fault, node);
      if (when !== 'running') {
        this.onFault({ kind: when === 'killed' ? 'kill' : 'stop', target: 'replica', downMs: 0 }, node);
      }
      if (when === 'killed') node.kill();
      if (when !== 'stopped') return applyAndRestart();
      this.stopping.add(node.service);
      // Another fault may restart the broker first.
      void node.stop().then(() => node.machine.running || applyAndRestart());
    };
    // Until its checksum is written, a crash leaves a record with only the CRC of its body.
    this.later(fault.ms + (fault.isInLog && fault.how === 'a flipped bit' ? CHECKSUM_LAG_MS : 0), attempt);
  }

  private electWhenInSync(node: SimulatedNode): void {
    if (isLearner(this.cluster, node)) return;
    const isInSync = this.cluster.brokers.some((broker) => broker === node && this.guard.hasCaughtUp(broker));
    if (isInSync) this.elect(node);
    else this.later(20, () => this.electWhenInSync(node));
  }

  /** As `mqadmin electMaster`. */
  private elect({ name }: SimulatedNode): void {
    const header = {
      clusterName: CLUSTER_NAME,
      brokerName: BROKER_NAME,
      brokerId: this.cluster.brokerIdOf(name),
      designateElect: true,
    };
    this.pending++;
    void this.operator.call(RequestCode.CONTROLLER_ELECT_MASTER, header).then(() => this.pending--);
  }

  private later(ms: number, task: () => void): void {
    this.pending++;
    this.cluster.world.after(ms, () => {
      this.pending--;
      task();
    });
  }

  private startLater(node: SimulatedNode, downMs: number): void {
    if (downMs === Infinity) return;
    this.cluster.world.after(downMs, () => {
      if (!this.over && !node.machine.running) node.start();
    });
  }

  private healDiskLater(node: SimulatedNode, ms: number): void {
    this.later(ms, () => {
      node.machine.disk.heal();
      if (!node.machine.running && node.machine.powered) node.start();
    });
  }

  private peers(peers: Peers, node: SimulatedNode): string[] {
    const { brokers, controllers, nodes } = this.cluster;
    const names = (list: readonly SimulatedNode[]): string[] =>
      list.filter((one) => one !== node).map(({ name }) => name);
    switch (peers) {
      case 'all':
        return [...names(nodes), ...this.clients];
      case 'servers':
        return names(nodes);
      case 'brokers':
        return names(brokers);
      case 'controllers':
        return names(controllers);
      case 'clients':
        return [...this.clients];
      default:
        return peers satisfies never;
    }
  }

  private split(mask: number, direction: Direction): void {
    const all = [...this.cluster.nodes.map(({ name }) => name), ...this.clients];
    const left = all.filter((_, index) => (mask & (1 << (index % 16))) !== 0);
    const right = all.filter((name) => !left.includes(name));
    this.partition(left, right, direction);
  }

  private partition(a: string[], b: string[], direction: Direction): void {
    if (a.length === 0 || b.length === 0) return;
    if (direction === 'in') this.cluster.partition(b, a, { oneWay: true });
    else this.cluster.partition(a, b, { oneWay: direction === 'out' });
  }
}

const isLearner = ({ learners }: SimulatedCluster, node: SimulatedNode): boolean =>
  learners.some((one) => one === node);

function targetOf(fault: Fault): Target {
  if ('target' in fault) return fault.target;
  return fault.kind === 'lose-store' || fault.kind === 'pause-controllers' ? 'controller' : 'replica';
}
