import { Requests } from '@batonmq/protocol';
import {
  RemotingClient,
  RemotingServer,
  RequestCode,
  ResponseCode,
  readJson,
  type RequestBody,
  type RequestHeader,
  type RequestType,
} from '@batonmq/remoting';
import { VirtualTime } from '@batonmq/simulator';
import { jsonReply } from '../test/fake-client';
import { FakeConsensus } from '../test/fake-consensus';
import { ALL_ACK, Group } from '../test/group';
import { CLUSTER, NAME, addressOf, groupState, liveView } from '../test/group-states';
import { keyOf } from '../test/heartbeats';
import { snapshotOf } from '../test/snapshot-of';
import { DRAIN_MS, MINUTE_MS } from '../test/durations';
import type { ReplicatedState } from './consensus';
import { Controller, type ControllerOptions } from './controller';
import { encodeCommand } from './core/command';
import { electionCommand } from './core/elect-master';
import { Adoption } from './shell/adoption';
import { BrokerProbe } from './shell/broker-probe';
import type { ControllerSettings } from './shell/controller-configuration';
import { HistoryRecorder } from './shell/history-recorder';
import { PreferredMasters } from './shell/preferred-masters';
import { SetEpochBumper } from './shell/set-epoch-bumper';
import type { UserSource } from './shell/user-source';

const PORT = 9878;
const SHORT_TIMEOUT_MS = 100;
const REEXAMINE_MS = 1000;
const FOLLOWER = { role: 'follower', ready: false };
const NEXT_TERM = { role: 'leader', ready: true, term: 2 };

let time: VirtualTime;
let consensus: FakeConsensus;
let controller: Controller;
let client: RemotingClient;
/** Requests of the controller to brokers. */
let oneway: jest.SpiedFunction<RemotingClient['oneway']>;

beforeEach(() => {
  time = new VirtualTime();
  client = new RemotingClient(time.world.machine('brokers').boot());
  oneway = jest.spyOn(RemotingClient.prototype, 'oneway').mockResolvedValue();
});

afterEach(() => {
  jest.restoreAllMocks();
});

function start(keys: Partial<ControllerSettings> = {}, options: ControllerOptions = {}, group = groupState()) {
  const config = {
    controllerDLegerPeers: `n0-${time.computer.address}:${PORT}`,
    controllerDLegerSelfId: 'n0',
    ...keys,
  };
  const engine = (state: ReplicatedState): FakeConsensus => {
    state.restore(snapshotOf(group));
    consensus = new FakeConsensus(state);
    return consensus;
  };
  controller = new Controller(time.host, config, engine, options);
  return time.settle(controller.start());
}

const send = <T extends RequestType>(type: T, header: Partial<RequestHeader<T>>, body?: RequestBody<T>) =>
  time.settle(client.invoke(controller.address, type.request(header, body), MINUTE_MS));
const hear = (id: number, heartbeatTimeoutMills = MINUTE_MS) =>
  send(Requests.BrokerHeartbeat, { ...keyOf(id), brokerAddr: addressOf(id), heartbeatTimeoutMills });
const commitElection = () => consensus.propose(encodeCommand(electionCommand(groupState(), liveView([2]), false)));
const notified = () => oneway.mock.calls.map(([address]) => address);
const master = () => controller.status().groups.get(NAME)?.masterBrokerId;
const fakeUsers = () => ({ start: jest.fn(async () => {}), stop: jest.fn(async () => {}) });

describe('the stop', () => {
  it('releases the port, all timers and every component, even if consensus then reports a new term', async () => {
    const users = fakeUsers();
    await start({}, { trackUsers: () => users });
    await hear(1);
    await time.settle(client.stop());
    const stops = [users.stop, jest.spyOn(consensus, 'stop')];
    const stopClient = jest.spyOn(RemotingClient.prototype, 'stop');

    await time.settle(controller.stop());
    consensus.become(NEXT_TERM);
    await time.pass(DRAIN_MS);

    for (const stop of stops) expect(stop).toHaveBeenCalledTimes(1);
    // Probes and role notifications have a client each.
    expect(stopClient).toHaveBeenCalledTimes(2);
    expect(new Set(stopClient.mock.contexts).size).toBe(2);
    expect(time.computer.ports.size).toBe(0);
    expect(await time.staysIdle()).toBe(true);
  });

  it('follows a failed start', async () => {
    const users = fakeUsers();
    users.start.mockRejectedValue(new Error('unreadable users'));

    await expect(start({}, { trackUsers: () => users })).rejects.toThrow('unreadable users');
    await time.pass(DRAIN_MS);

    expect(time.computer.ports.size).toBe(0);
    expect(await time.staysIdle()).toBe(true);
  });
});

describe('a committed election', () => {
  it('is sent to the live replicas and the listeners', async () => {
    const listener = jest.fn();
    await start();
    controller.onElection(listener);
    await hear(2);
    await hear(3);

    await commitElection();

    const header = { masterAddress: addressOf(2), masterBrokerId: 2, masterEpoch: 3, syncStateSetEpoch: 5 };
    const request = Requests.NotifyBrokerRoleChanged.request(header, { syncStateSet: [2], syncStateSetEpoch: 5 });
    expect(notified()).toEqual([addressOf(2), addressOf(3)]);
    expect(oneway).toHaveBeenCalledWith(addressOf(2), request);
    expect(listener.mock.calls).toMatchObject([[{ masterBrokerId: 2, masterEpoch: 3 }]]);
  });

  it('is passed over if its broker does not accept it', async () => {
    const acceptMs = 5000;
    await start({}, {}, new Group(ALL_ACK).state);
    await hear(2);
    await hear(3);

    await commitElection();
    await time.pass(acceptMs + 1);

    expect(master()).toBe(3);
  });

  it('is not sent with notifyBrokerRoleChanged=false', async () => {
    await start({ notifyBrokerRoleChanged: false });
    await hear(2);

    await commitElection();

    expect(notified()).toEqual([]);
  });

  it('is sent by a follower only when it becomes the leader', async () => {
    await start();
    await hear(2);
    consensus.become(FOLLOWER);
    await commitElection();
    expect(notified()).toEqual([]);

    consensus.become(NEXT_TERM);

    expect(notified()).toEqual([addressOf(2)]);
  });
});

describe('a leader', () => {
  it.each([
    ['begins again in a new term', NEXT_TERM, 2],
    ['continues if its role is only reported again', {}, 1],
  ])('%s', async (_rule, status, initialReads) => {
    await start();

    consensus.become(status);

    expect(consensus.reads).toBe(initialReads);
  });

  it.each([
    ['replaces a master whose heartbeat expires', {}, 2],
    ['stops electing when it steps down within its term', FOLLOWER, 1],
  ])('%s', async (_rule, status, expected) => {
    await start();
    await hear(2);
    await hear(1, SHORT_TIMEOUT_MS);

    consensus.become(status);
    await time.pass(2 * SHORT_TIMEOUT_MS);

    expect(master()).toBe(expected);
  });

  it('replaces a removed master at once', async () => {
    await start();
    await hear(2);

    await send(Requests.CleanBrokerData, {
      brokerName: NAME,
      brokerControllerIdsToClean: '1',
      isCleanLivingBroker: true,
    });

    expect(master()).toBe(2);
  });

  it('elects a member that returns to a group without a master', async () => {
    await start({}, {}, groupState({ masterBrokerId: undefined }));

    await hear(2);
    await time.pass(REEXAMINE_MS);

    expect(master()).toBe(2);
  });

  it("lets an acceptance wait for another member's report", async () => {
    const group = new Group(2);
    group.elect({ 2: 100, 3: 100 });
    const report = (id: number, assignedEpoch: number, maxOffset = 100) =>
      send(Requests.BrokerHeartbeat, { ...keyOf(id), epoch: 2, maxOffset, assignedEpoch });
    await start({}, {}, group.state);
    await report(2, 3);
    await report(3, 2);

    const acceptance = Requests.ControllerElectMaster.request({ ...keyOf(2), designateElect: false, acceptedEpoch: 3 });
    const response = client.invoke(controller.address, acceptance, MINUTE_MS);
    await time.pass(SHORT_TIMEOUT_MS);
    await report(3, 3, 200);
    await time.settle(response);

    expect(master()).toBe(3);
  });

  it.each([true, false])(
    'adopts a group beside its own only with enableAdoptBrokers: %s',
    async (enableAdoptBrokers) => {
      const machine = time.world.machine('master');
      const broker = new RemotingServer(machine.boot(), { port: PORT });
      const epochList = [{ epoch: 1, startOffset: 0, endOffset: 100 }];
      broker.handle(RequestCode.GET_BROKER_EPOCH_CACHE, () =>
        jsonReply({ ...keyOf(0), brokerControllerId: 1, epochList, maxOffset: 100 }),
      );
      await time.settle(broker.start());
      await start({ enableAdoptBrokers }, {}, groupState({ brokerName: 'founded-here' }));

      await send(Requests.ControllerRegisterBroker, { ...keyOf(1), brokerAddress: `${machine.address}:${PORT}` });

      expect(controller.status().groups.has(NAME)).toBe(enableAdoptBrokers);
    },
  );

  it('starts the tasks of its term', async () => {
    const starts = [
      jest.spyOn(Adoption.prototype, 'lead'),
      jest.spyOn(HistoryRecorder.prototype, 'start'),
      jest.spyOn(PreferredMasters.prototype, 'start'),
      jest.spyOn(SetEpochBumper.prototype, 'start'),
    ];

    await start();

    for (const one of starts) expect(one).toHaveBeenCalledTimes(1);
  });
});

it.each([
  ['one voter and two learners', [false, true, true], undefined, true],
  ['two voters', [false, false], undefined, false],
  ['an external store', [false], 'etcd', false],
])(
  'brokers learn whether the controller is the only voter: %s',
  async (_case, learners, externalStore, isOnlyVoter) => {
    await start();
    Object.assign(consensus, { externalStore, members: () => learners.map((learner) => ({ learner })) });

    const { extFields } = await send(Requests.ControllerGetReplicaInfo, { brokerName: NAME, withExtensions: true });

    expect(extFields['isOnlyVoter']).toBe(String(isOnlyVoter));
  },
);

it('the metadata has the current members, and the address of an added leader', async () => {
  const members = ['n0', 'n1', 'n2'].map((id) => ({ id, address: `${id}:${PORT}`, learner: id === 'n2' }));
  await start();
  Object.assign(consensus, { members: () => members });
  consensus.become({ ...FOLLOWER, leaderId: 'n1', lastIndex: 7, problem: 'damaged' });

  const { extFields } = await send(Requests.ControllerGetMetadataInfo, {});

  expect(extFields).toMatchObject({
    controllerLeaderAddress: `n1:${PORT}`,
    isLeader: 'false',
    learners: 'n2',
    lastIndex: '7',
    consensusProblem: 'damaged',
  });
});

it('the list of all groups has their dead replicas and the unlisted brokers', async () => {
  await start();
  await hear(4);

  const { body } = await send(Requests.ControllerGetSyncStateData, { allGroups: true }, []);

  expect(readJson(body as Buffer)).toMatchObject({
    replicasInfoTable: { [NAME]: { notInSyncReplicas: [{ brokerId: 3, alive: false }] } },
    clusterNames: { [NAME]: CLUSTER },
    unlisted: [{ brokerId: 4 }],
  });
});

describe('access control', () => {
  it('can reject a request before it has any effect', async () => {
    await start({}, { interceptor: () => ({ code: ResponseCode.NO_PERMISSION }) });

    const { code } = await send(Requests.CleanBrokerData, { brokerName: NAME, isCleanLivingBroker: true });

    expect(code).toBe(ResponseCode.NO_PERMISSION);
    expect(master()).toBe(1);
  });

  it('is given the current masters, and a file of its own', async () => {
    const trackUsers = jest.fn((_source: UserSource) => fakeUsers());
    await start({ controllerStorePath: '/data' }, { trackUsers });
    const source = trackUsers.mock.calls[0]?.[0];

    await commitElection();

    expect(source?.usersPath).toBe('/data/users-n0.json');
    expect(source?.groups()).toEqual([{ clusterName: CLUSTER, brokerName: NAME, masterAddress: addressOf(2) }]);
  });
});

it('replaces a master whose watchdog stops', async () => {
  const hungMasterTimeoutMills = 1000;
  await start({ hungMasterTimeoutMills }, {}, new Group(ALL_ACK, 2).state);
  await hear(1);
  await send(Requests.BrokerWatchdogHeartbeat, keyOf(1));

  for (let beats = 0; beats < 4; beats++) {
    await hear(2);
    await send(Requests.BrokerWatchdogHeartbeat, keyOf(2));
    await time.pass(hungMasterTimeoutMills / 2);
  }

  expect(master()).toBe(2);
});

it('probes the registered address, not the reported one, if a heartbeat arrives on a second connection', async () => {
  const statusOf = jest.spyOn(BrokerProbe.prototype, 'statusOf').mockResolvedValue('master');
  await start();
  await hear(1);

  client = new RemotingClient(time.world.machine('forger').boot());
  await send(Requests.BrokerHeartbeat, { ...keyOf(1), brokerAddr: 'forger:1', heartbeatTimeoutMills: 0 });
  await time.pass();

  expect(statusOf).toHaveBeenCalledWith(addressOf(1), NAME, 1);
  expect(controller.status().liveBrokerCount).toBe(1);
});

it('listens with the given TLS options', async () => {
  const serverTls = { cert: 'certificate', key: 'key' };
  const listen = jest.spyOn(time.host.network, 'listen');

  await start({}, { serverTls });

  expect(listen.mock.calls[0]?.[0]).toMatchObject({ tls: serverTls });
});

it('notifies a broker at its internal address if the advertised one is unreachable', async () => {
  const machine = time.world.machine('behind-nat');
  const broker = new RemotingServer(machine.boot(), { port: PORT });
  const onNotice = jest.fn(() => ({ code: ResponseCode.SUCCESS }));
  const identity = Requests.GetBrokerConfig.reply({}, 'brokerIP1=10.0.0.2\nlistenPort=10911');
  broker.handle(RequestCode.GET_BROKER_CONFIG, () => identity);
  broker.handle(RequestCode.NOTIFY_BROKER_ROLE_CHANGED, onNotice);
  await time.settle(broker.start());

  oneway.mockRestore();
  await start({}, {}, new Group(ALL_ACK, 2, { 2: { internalAddress: `${machine.address}:${PORT}` } }).state);
  await hear(2);

  await commitElection();

  expect(await time.world.run(MINUTE_MS, () => onNotice.mock.calls.length > 0)).toBe(true);
});
