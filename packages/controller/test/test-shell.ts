import { Scope } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import {
  RemotingServer,
  type RequestBody,
  type RequestHandler,
  type RequestHeader,
  type RequestType,
  type Response,
} from '@batonmq/remoting';
import { VirtualTime } from '@batonmq/simulator';
import type { Heartbeat } from '../src/core/liveness-table';
import type { ReplicaGroupState } from '../src/core/replica-group-state';
import { ControllerStateMachine } from '../src/core/state-machine';
import { Adoption } from '../src/shell/adoption';
import { BrokerLiveness } from '../src/shell/broker-liveness';
import { BrokerProbe } from '../src/shell/broker-probe';
import { BrokerRequests } from '../src/shell/broker-requests';
import { CommandExecutor } from '../src/shell/command-executor';
import { ControllerCounters } from '../src/shell/counters';
import { RequestTable } from '../src/shell/request-table';
import { UnlistedBrokers } from '../src/shell/unlisted-brokers';
import { FakeClient, asReceived, jsonReply } from './fake-client';
import { FakeConsensus } from './fake-consensus';
import { CLUSTER, NAME, addressOf } from './group-states';
import { fakePeer, heartbeatOf } from './heartbeats';
import { snapshotOf } from './snapshot-of';
import { MINUTE_MS } from './durations';

/** The id of the connection on which `TestShell.send` delivers its requests. */
const REQUESTER_CONNECTION = 99;

/** What the units in `src/shell` depend on: a leader's real state and liveness, with a fake consensus and network. */
export class TestShell extends VirtualTime {
  readonly log = this.host.log;
  readonly scope = new Scope(this.host, 'leader');
  readonly machine = new ControllerStateMachine();
  readonly consensus = new FakeConsensus(this.machine);
  readonly executor = new CommandExecutor(this.machine, this.consensus, (command) => command);
  readonly counters = new ControllerCounters();
  readonly client = new FakeClient();
  readonly probe = new BrokerProbe(this.client);
  readonly listener = {
    lost: jest.fn(),
    appeared: jest.fn(),
    isReachable: jest.fn(async () => true),
    groupOf: (name: string) => this.machine.groups.get(name),
  };
  readonly liveness = new BrokerLiveness(this.host, MINUTE_MS, this.listener);
  readonly unlisted = new UnlistedBrokers(this.host.clock, this.machine, this.liveness);
  readonly enableAdoptBrokers = jest.fn(() => false);
  readonly adoption: Adoption;
  readonly isBehindNat = jest.fn(() => false);
  readonly allowsUncleanElections = jest.fn(() => false);
  readonly ownAddress = '10.0.0.9:9878';
  readonly isOnlyVoter = () => false;
  readonly leadership = () => (this.scope.hasEnded ? undefined : this.scope);
  readonly table: RequestTable;
  private readonly handlers = new Map<number, RequestHandler>();

  constructor(...groups: ReplicaGroupState[]) {
    super();
    this.machine.restore(snapshotOf(...groups));
    this.adoption = new Adoption(this.host, {
      ...this.deps,
      ownAddress: this.ownAddress,
      enabled: this.enableAdoptBrokers,
    });

    const handle = (code: number, handler: RequestHandler): void => void this.handlers.set(code, handler);
    this.table = new RequestTable({ handle } as Pick<RemotingServer, 'handle'>, this.host.clock, this.counters);
    new BrokerRequests(this).register(this.table);
  }

  get deps() {
    const { machine, consensus, executor, liveness, probe, client, leadership } = this;
    return { machine, consensus, executor, liveness, probe, client, leadership };
  }

  /** The state of `broker-a`. */
  get group(): ReplicaGroupState | undefined {
    return this.machine.groups.get(NAME);
  }

  /** Delivers a heartbeat of each broker, on a connection with the broker's id. */
  hear(ids: number[], change: Partial<Heartbeat> = {}): void {
    for (const id of ids) this.liveness.heartbeat(heartbeatOf(id, change), fakePeer(id));
  }

  disconnect(brokerId: number): void {
    this.liveness.peerClosed(fakePeer(brokerId));
  }

  /** Lets a broker respond to probes at its address. `more` has further fields of the response. */
  run(id: number, { isMaster = false, epoch = 2, maxOffset = 100 } = {}, more: object = {}) {
    const identity = { clusterName: CLUSTER, brokerName: NAME, brokerId: isMaster ? 0 : id, brokerControllerId: id };
    const epochList = [0, epoch].map((one) => ({ epoch: one, startOffset: 0, endOffset: maxOffset }));
    const response = jsonReply({ ...identity, epochList, maxOffset, ...more });
    return this.client.on(addressOf(id), Requests.GetBrokerEpochCache, response);
  }

  async send<T extends RequestType>(type: T, header: Partial<RequestHeader<T>>, body?: RequestBody<T>) {
    const handler = this.handlers.get(type.code) as RequestHandler;
    return (await handler(asReceived(type.request(header, body)), fakePeer(REQUESTER_CONNECTION))) as Response;
  }
}
