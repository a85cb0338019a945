import type { ReplicaGroup } from '../controller-admin';
import { gaps } from './checks/gaps';
import { findingsOf, warningsOf } from './doctor';
import { withEvidence } from './evidence';
import type { BrokerSnapshot, Snapshot } from './snapshot';
import { clockOf } from './take-snapshot';

const MASTER = '10.0.0.1:10911';
const SLAVE = '10.0.0.2:10911';

const broker = (brokerId: number, address: string): BrokerSnapshot => ({
  cluster: 'DefaultCluster',
  brokerName: 'broker-a',
  brokerId,
  address,
  status: new Map([['commitLogDiskRatio', '0.31']]),
  config: new Map([
    ['allAckInSyncStateSet', 'true'],
    ['controllerAddr', '10.0.0.7:9877;10.0.0.8:9877;10.0.0.9:9877'],
    ['brokerPermission', '6'],
    ['authenticationEnabled', 'false'],
  ]),
  topics: [],
  epochs: {
    clusterName: 'DefaultCluster',
    brokerName: 'broker-a',
    brokerId,
    maxOffset: 9,
    epochList: [{ epoch: 3, startOffset: 0, endOffset: 9 }],
  },
  clockAheadMs: 0,
});

const healthy = (): Snapshot => {
  const info = {
    clusters: new Map([['DefaultCluster', ['broker-a']]]),
    brokers: new Map([
      [
        'broker-a',
        new Map([
          [0, MASTER],
          [2, SLAVE],
        ]),
      ],
    ]),
  };
  const replica = (brokerId: number, brokerAddress: string) => ({ brokerId, brokerAddress, alive: true });
  return {
    atMs: 1_000_000,
    nameServerList: '10.0.0.5:9876;10.0.0.6:9876',
    controllerList: '10.0.0.7:9877;10.0.0.8:9877;10.0.0.9:9877',
    nameServers: ['10.0.0.5:9876', '10.0.0.6:9876'].map((address) => ({ address, info })),
    controllers: ['10.0.0.7:9877', '10.0.0.8:9877', '10.0.0.9:9877'].map((address) => ({ address })),
    replicaGroups: new Map([
      [
        'broker-a',
        {
          masterBrokerId: 1,
          masterAddress: MASTER,
          masterEpoch: 3,
          syncStateSetEpoch: 1,
          inSync: [replica(1, MASTER), replica(2, SLAVE)],
          notInSync: [],
        },
      ],
    ]),
    brokers: [broker(0, MASTER), broker(2, SLAVE)],
    groups: [billing(7, 7)],
    unlisted: [],
    cutOff: new Set(),
    previews: new Map(),
    proxies: [],
    deadLetters: new Map(),
    revokedWrites: new Map(),
    brokerNames: ['broker-a'],
    unchecked: new Map(),
  };
};

/** An offline consumer group with one queue. */
function billing(brokerOffset: number, consumerOffset: number) {
  const queue = {
    topic: 'orders',
    brokerName: 'broker-a',
    queueId: 0,
    brokerOffset,
    consumerOffset,
    pullOffset: 7,
    lastTimestamp: 1,
  };
  return { group: 'billing', cluster: 'DefaultCluster', connection: undefined, isDisabled: false, queues: [queue] };
}

const slave = (cluster: Snapshot, changes: Partial<BrokerSnapshot>): Snapshot => ({
  ...cluster,
  brokers: [cluster.brokers[0] as BrokerSnapshot, { ...(cluster.brokers[1] as BrokerSnapshot), ...changes }],
});
const group = (cluster: Snapshot, changes: object): Snapshot => {
  const now = cluster.replicaGroups?.get('broker-a');
  return { ...cluster, replicaGroups: new Map([['broker-a', { ...now, ...changes } as never]]) };
};
const LEADER = { isLeader: true, controllerLeaderId: 'n0', controllerLeaderAddress: '10.0.0.7:9877' };
const NO_ETCD = { isLeader: false, consensus: 'etcd', consensusProblem: 'permission denied' };
const withControllers = (cluster: Snapshot, ...views: object[]): Snapshot => ({
  ...cluster,
  controllers: views.map((metadata, at) => ({ address: `10.0.0.${7 + at}:9877`, metadata }) as never),
});
const replicas = (alive: boolean) => [{ brokerId: 2, brokerAddress: SLAVE, alive }];
const own = [{ brokerId: 1, brokerAddress: MASTER, alive: true }];

const faults: [string, (cluster: Snapshot) => Snapshot, RegExp][] = [
  [
    "a replica whose log ends before the master's begins",
    (cluster) => ({
      ...group(cluster, { inSync: own, notInSync: replicas(true) }),
      brokers: [
        { ...broker(0, MASTER), status: new Map([['commitLogMinOffset', '4096']]) },
        { ...broker(2, SLAVE), status: new Map([['commitLogMaxOffset', '4095']]) },
      ],
    }),
    /replica 2 of broker-a at 10\.0\.0\.2:10911 cannot catch up/,
  ],
  [
    'a dead name server',
    (cluster) => ({
      ...cluster,
      nameServers: [cluster.nameServers[0] as never, { address: '10.0.0.6:9876', problem: 'refused' }],
    }),
    /name server 10\.0\.0\.6:9876 does not respond/,
  ],
  [
    'a name server without broker registrations',
    (cluster) => ({
      ...cluster,
      nameServers: [
        cluster.nameServers[0] as never,
        { address: '10.0.0.6:9876', info: { clusters: new Map(), brokers: new Map() } },
      ],
    }),
    /10\.0\.0\.6:9876 does not know broker-a:0/,
  ],
  [
    'a dead controller',
    (cluster) => ({
      ...cluster,
      controllers: [...cluster.controllers.slice(1), { address: '10.0.0.7:9877', problem: 'refused' }],
    }),
    /controller 10\.0\.0\.7:9877 does not respond/,
  ],
  [
    'a learner that never started',
    (cluster) => {
      const metadata = { isLeader: true, peers: 'n0:10.0.0.7:9877;n3:10.0.0.77:9877;', learners: 'n3' };
      return {
        ...cluster,
        controllers: [{ address: '10.0.0.7:9877', metadata } as never, ...cluster.controllers.slice(1)],
      };
    },
    /controller n3:10\.0\.0\.77:9877 is still a learner/,
  ],
  [
    'an empty cluster',
    (cluster) => ({ ...cluster, brokers: [], brokerNames: [], replicaGroups: new Map() }),
    /no broker was found/,
  ],
  ['a missing group', (cluster) => ({ ...cluster, brokerNames: ['broker-a', 'broker-b'] }), /no master of broker-b/],
  [
    'a group that the controllers have lost',
    (cluster) => ({
      ...slave(cluster, { config: new Map([['enableControllerMode', 'true']]) }),
      replicaGroups: new Map(),
    }),
    /do not know broker-a/,
  ],
  [
    'a query that failed',
    (cluster) => ({ ...cluster, unchecked: new Map([['the consumer groups', 'denied']]) }),
    /could not check the consumer groups: denied/,
  ],
  ['no active controller', (cluster) => ({ ...cluster, replicaGroups: undefined }), /no controller is active/],
  ['a group without a master', (cluster) => group(cluster, { masterAddress: undefined }), /broker-a has no master/],
  [
    'routes to a broker that is not master',
    (cluster) => group(cluster, { masterAddress: SLAVE }),
    /clients are sent to 10\.0\.0\.1/,
  ],
  [
    'a dead replica',
    (cluster) => group(cluster, { inSync: own, notInSync: replicas(false) }),
    /replica 2 of broker-a at .* is down/,
  ],
  [
    'a replica that does not catch up',
    (cluster) => group(cluster, { inSync: own, notInSync: replicas(true) }),
    /not in sync/,
  ],
  [
    'controllers that lost their store',
    (cluster) => group(cluster, { masterEpoch: 1 }),
    /is in epoch 3 of broker-a, the controllers in 1/,
  ],
  [
    'a live replica that no name server knows',
    (cluster) => ({ ...cluster, brokers: cluster.brokers.slice(0, 1) }),
    /replica 2 of broker-a at 10\.0\.0\.2:10911 is up, but is not registered/,
  ],
  [
    'a controller that is cut off from the leader',
    (cluster) => withControllers(cluster, LEADER, { isLeader: false }),
    /controller 10\.0\.0\.8:9877 follows no leader, but n0 leads/,
  ],
  [
    'controllers that form separate groups',
    (cluster) => withControllers(cluster, LEADER, { ...LEADER, controllerLeaderAddress: '10.0.0.8:9877' }),
    /several controllers lead: 10\.0\.0\.7:9877, 10\.0\.0\.8:9877/,
  ],
  [
    'a controller with the store of another Raft group',
    (cluster) =>
      withControllers(
        cluster,
        { ...LEADER, historyId: 'a' },
        { isLeader: false, historyId: 'b', consensusProblem: 'x' },
      ),
    /stores of 10\.0\.0\.8:9877 belong to another Raft group than those of 10\.0\.0\.7:9877/,
  ],
  [
    'a controller that cannot use etcd',
    (cluster) => withControllers(cluster, { ...LEADER, consensus: 'etcd' }, NO_ETCD),
    /controller 10\.0\.0\.8:9877 cannot use etcd: permission denied/,
  ],
  [
    'controllers on different engines',
    (cluster) => withControllers(cluster, LEADER, { isLeader: false, consensus: 'etcd' }),
    /some controllers use etcd, but 10\.0\.0\.7:9877 use Raft/,
  ],
  [
    'a disk whose usage is unknown',
    (cluster) => slave(cluster, { status: new Map([['commitLogDiskRatio', '-1']]) }),
    /could not check the disk of 10\.0\.0\.2/,
  ],
  [
    'a corrupt commit log',
    (cluster) => slave(cluster, { status: new Map([['damagedCommitLogRanges', '2']]) }),
    /commit log of 10\.0\.0\.2:10911 has 2 corrupt/,
  ],
  [
    'a damaged compacted queue',
    (cluster) => slave(cluster, { status: new Map([['damagedCompactedQueues', 'Prices:0']]) }),
    /Prices:0/,
  ],
  [
    'an object store that rejects a broker',
    (cluster) => slave(cluster, { status: new Map([['tieredProblem', 'probe: InvalidAccessKeyId']]) }),
    /tiered storage fails on 10\.0\.0\.2:10911: probe: InvalidAccessKeyId/,
  ],
  [
    'slow uploads',
    (cluster) => slave(cluster, { status: new Map([['tieredBehindMs', '1800000']]) }),
    /uploads of broker-a are 30 min behind/,
  ],
  [
    'replicas with different access control',
    (cluster) => slave(cluster, { config: new Map([['authenticationEnabled', 'true']]) }),
    /differ in authenticationEnabled/,
  ],
  [
    'a topic in a substitute directory',
    (cluster) => slave(cluster, { status: new Map([['misnamedTopics', 'a|b']]) }),
    /under their names: a\|b/,
  ],
  ['a full disk', (cluster) => slave(cluster, { status: new Map([['commitLogDiskRatio', '0.93']]) }), /93 % full/],
  [
    'a master that denies reads',
    (cluster) => ({ ...cluster, brokers: [{ ...broker(0, MASTER), config: new Map([['brokerPermission', '2']]) }] }),
    /of broker-a is not readable/,
  ],
  ['a wrong clock', (cluster) => slave(cluster, { clockAheadMs: 61_000 }), /clock of 10\.0\.0\.2:10911 is 61 s ahead/],
  [
    'replicas that need different numbers of copies',
    (cluster) => ({
      ...cluster,
      brokers: cluster.brokers.map((one, at) => ({ ...one, config: new Map([['minInSyncReplicas', `${at + 1}`]]) })),
    }),
    /differ in minInSyncReplicas/,
  ],
  [
    'a broker that does not respond',
    (cluster) => slave(cluster, { problem: 'timeout' }),
    /10\.0\.0\.2:10911 of broker-a is in the routes, but/,
  ],
];

describe('doctor checks', () => {
  it('find nothing in a healthy cluster', () => {
    expect(findingsOf(healthy())).toEqual([]);
  });

  it.each<[string, Partial<Snapshot>, string]>([
    ['consumers that are gone', { groups: [billing(9, 7)] }, 'billing is online, and 2 messages wait in orders'],
    ['dead letters', { deadLetters: new Map([['billing', 4]]) }, '4 messages of the group billing are in the dead'],
  ])('only warn of %s', (_what, changes, expected) => {
    const cluster = { ...healthy(), ...changes };
    expect(findingsOf(cluster)).toEqual([]);
    expect(warningsOf(cluster).map(({ what }) => what)).toContainEqual(expect.stringContaining(expected));
  });

  it.each(faults)('find %s', (_what, injectFault, expected) => {
    const findings = findingsOf(injectFault(healthy()));
    expect(findings.map(({ what }) => what)).toContainEqual(expect.stringMatching(expected));
    for (const { why, remedy } of findings) expect([why.length > 10, remedy.length > 10]).toEqual([true, true]);
  });

  it.each([
    [1, 1],
    [2, 0],
    [3, 0],
  ])('with %d of three controllers down, say %d times that the next failure ends elections', (down, count) => {
    const controllers = [0, 1, 2].map((at) => {
      const address = `10.0.0.${7 + at}:9877`;
      return at < 3 - down
        ? { address, metadata: { isLeader: down === 1 && at === 0 } }
        : { address, problem: 'timeout' };
    });
    const findings = findingsOf({ ...healthy(), controllers, replicaGroups: undefined } as Snapshot);
    expect(findings.filter(({ why }) => why.includes('cannot survive another failure'))).toHaveLength(count);
    expect(findings.some(({ kind }) => kind === 'no-quorum')).toBe(down > 1);
  });

  it('name etcd as the cause when no controller can use it', () => {
    const findings = findingsOf({ ...withControllers(healthy(), NO_ETCD, NO_ETCD), replicaGroups: undefined });
    expect(findings.map(({ key }) => key)).toEqual(['etcd at 10.0.0.7:9877', 'etcd at 10.0.0.8:9877']);
    expect(findings[0]?.why).toMatch(/cannot fail over/);
  });

  it('join a symptom only with a cause on the same broker', () => {
    const failing = { brokerActive: 'true', sendsFailingMs: '9000' };
    const full = { commitLogDiskRatio: '0.95' };
    const kinds = (...statuses: object[]) => {
      const cluster = healthy();
      const brokers = cluster.brokers.map((one, at) => ({
        ...one,
        status: new Map(Object.entries(statuses[at] ?? {})),
      }));
      return findingsOf({ ...cluster, brokers }).map((one) => [one, ...one.symptoms].map(({ kind }) => kind));
    };
    expect(kinds({ ...failing, ...full })).toEqual([['disk-full', 'sends-failing']]);
    expect(kinds(failing, full)).toEqual([['disk-full'], ['sends-failing']]);
    expect(kinds({ brokerActive: 'true' }, { sendsFailingMs: '9000' })).toEqual([]);
  });

  it("state that RocketMQ's brokers report no symptoms", () => {
    expect(gaps(healthy()).map(({ kind }) => kind)).toEqual([
      'symptoms-unknown',
      'replication-unknown',
      'inventory-unknown',
      'proxies-unknown',
    ]);
  });

  it.each([
    ['[ 0 days, 1 hours, 0 minutes, 0 seconds ]', 0],
    ['[ 0 days, 1 hours, 1 minutes, 0 seconds ]', 60_000],
    ['[ 0 days, 0 hours, 59 minutes, 0 seconds ]', -59_000],
    ['?', undefined],
  ])('read a clock from a boot time and %s', (runtime, ahead) => {
    const bootMs = 5_000_000;
    const now = bootMs + 3_600_000;
    expect(
      clockOf(
        new Map([
          ['bootTimestamp', String(bootMs)],
          ['runtime', runtime],
        ]),
        now,
        now,
      ),
    ).toBe(ahead);
  });
});

it.each([
  [9, 0],
  [10, 1],
])('reports a slave in the previous epoch only if the new one has data: log end %i', (maxOffset, problems) => {
  const cluster = group(healthy(), { masterEpoch: 4 });
  const [master, other] = cluster.brokers as [BrokerSnapshot, BrokerSnapshot];
  const epochList = [...master.epochs!.epochList, { epoch: 4, startOffset: 9, endOffset: maxOffset }];
  const brokers = [{ ...master, epochs: { ...master.epochs!, maxOffset, epochList } }, other];
  expect(findingsOf({ ...cluster, brokers })).toHaveLength(problems);
});

it('only warns of a slave that still has the defaults of an earlier release, and says what the group guarantees', () => {
  const keysOf = ({ address }: BrokerSnapshot) =>
    address === MASTER
      ? { allAckInSyncStateSet: 'true', flushDiskType: 'SYNC_FLUSH' }
      : { allAckInSyncStateSet: 'false', flushDiskType: 'ASYNC_FLUSH' };
  const brokers = healthy().brokers.map((one) => ({
    ...one,
    config: new Map([...one.config!, ...Object.entries(keysOf(one))]),
  }));
  expect(findingsOf({ ...healthy(), brokers })).toEqual([]);
  expect(warningsOf({ ...healthy(), brokers }).map(({ what }) => what)).toEqual(
    expect.arrayContaining([
      expect.stringContaining(`${SLAVE} acknowledge messages that are not on their disks yet`),
      expect.stringContaining('allAckInSyncStateSet'),
    ]),
  );
});

it('says with the finding about a missing slave that the group has no successor', () => {
  const [only, ...others] = findingsOf(group(healthy(), { inSync: own, notInSync: replicas(false) }));
  expect(others).toEqual([]);
  expect(only).toMatchObject({
    kind: 'replica-down',
    severity: 'critical',
    what: expect.stringMatching(/has no successor.*on one disk/),
  });
});

describe('after a restore from an older backup', () => {
  const restored = (acknowledgedOffset: number, changes: object): Snapshot => {
    const epochs = { ...broker(2, SLAVE).epochs!, maxOffset: 20, acknowledgedOffset };
    return group(slave(healthy(), { epochs }), { inSync: own, notInSync: replicas(true), masterEpoch: 4, ...changes });
  };
  const remedies = (cluster: Snapshot): string[] => findingsOf(cluster).map(({ remedy }) => remedy);
  const election = expect.stringMatching(/electMaster .* -bn broker-a -b 2 --unclean/);

  it('advises only the election of the replica that has more acknowledged messages', () => {
    expect(remedies(restored(20, { masterAddress: undefined }))).toEqual([election]);
    expect(remedies(restored(9, { masterAddress: undefined }))).not.toContainEqual(election);
  });

  it('advises it too when the restored replica is already master', () => {
    const cluster = restored(20, {});
    const [master, other] = cluster.brokers as [BrokerSnapshot, BrokerSnapshot];
    const epochList = [...master.epochs!.epochList, { epoch: 4, startOffset: 9, endOffset: 50 }];
    const brokers = [{ ...master, epochs: { ...master.epochs!, maxOffset: 50, epochList } }, other];
    expect(remedies({ ...cluster, brokers })).toEqual([election]);
  });
});

it.each([
  ['cannot-write', 0.31, ['replica-unfit'], []],
  ['disk-full', 0.95, ['disk-full'], []],
  ['unreachable', 0.31, [], ['replica-unfit']],
])('shows a slave that is unfit with the reason %s once', (unfit, diskRatio, problems, warnings) => {
  const group = healthy().replicaGroups?.get('broker-a') as ReplicaGroup;
  const inSync = group.inSync.map((one) => (one.brokerAddress === SLAVE ? { ...one, unfit } : one));
  const slave = { ...broker(2, SLAVE), status: new Map([['commitLogDiskRatio', String(diskRatio)]]) };
  const replicaGroups = new Map([['broker-a', { ...group, inSync }]]);
  const cluster = { ...healthy(), replicaGroups, brokers: [broker(0, MASTER), slave] };
  expect(findingsOf(cluster).map(({ kind }) => kind)).toEqual(problems);
  expect(warningsOf(cluster).map(({ kind }) => kind)).toEqual(warnings);
});

it.each([undefined, 'timed out'])(
  'names a master whose port is closed once, if its own request ends with %s',
  (problem) => {
    const group = healthy().replicaGroups?.get('broker-a') as ReplicaGroup;
    const inSync = group.inSync.map((one) => (one.brokerAddress === MASTER ? { ...one, unfit: 'port-closed' } : one));
    const replicaGroups = new Map([['broker-a', { ...group, inSync }]]);
    const cluster = { ...healthy(), replicaGroups, brokers: [{ ...broker(0, MASTER), problem }, broker(2, SLAVE)] };
    expect(findingsOf(cluster).map(({ kind }) => kind)).toEqual(['master-port-closed']);
  },
);

it('shows recent log entries only under a finding about their server, and warns only of errors that recur', () => {
  const entry = { level: 'error', count: 3, agoMs: 2000, isRecurring: false } as const;
  const log = [
    { ...entry, text: 'slow disk', level: 'warn', isRecurring: true },
    { ...entry, text: 'a consumer has another filter', level: 'warn', isRecurring: true },
    { ...entry, text: 'disk write failed; retrying', level: 'warn', agoMs: 33_000 },
    { ...entry, text: 'the disk was slow', level: 'warn', agoMs: 104_000 },
    { ...entry, text: 'old', agoMs: 3_600_000 },
    { ...entry, text: 'ended', code: 'ENOSPC' },
  ] as const;
  const cluster: Snapshot = {
    ...healthy(),
    brokers: [broker(0, MASTER), { ...broker(2, SLAVE), status: new Map([['commitLogDiskRatio', '0.99']]) }],
    serverReports: [
      { address: SLAVE, log, config: [{ kind: 'harmless', text: 'a key has no effect' }], rejections: [] },
      { address: MASTER, log: [{ ...entry, text: 'failing', isRecurring: true }], config: [], rejections: [] },
    ],
  };
  expect(withEvidence(cluster, findingsOf(cluster)).flatMap(({ evidence }) => evidence)).toEqual([
    `${SLAVE} logged "ended" [ENOSPC: the disk is full] 3 times, last 2 s ago`,
    `${SLAVE} logged "slow disk" 3 times, last 2 s ago`,
  ]);
  expect(warningsOf(cluster).map(({ what }) => what)).toEqual([`${MASTER} keeps logging errors: "failing" (3×)`]);
});

it('does not repeat as a warning what it shows as evidence', () => {
  const log = [{ level: 'error', text: 'failing', count: 3, agoMs: 2000, isRecurring: true }] as const;
  const config = [{ kind: 'doubtful', text: 'a doubt' }] as const;
  const cluster: Snapshot = {
    ...slave(healthy(), { status: new Map([['commitLogDiskRatio', '0.99']]) }),
    serverReports: [MASTER, SLAVE].map((address) => ({ address, log, config, rejections: [] })),
  };
  const findings = withEvidence(cluster, findingsOf(cluster));
  expect(findings[0]?.evidence).toHaveLength(2);
  expect(warningsOf(cluster, findings).map(({ values }) => values['addresses'])).toEqual([MASTER, MASTER]);
});

it.each([
  [true, 'too-few-joined', 'haStatus'],
  [false, 'too-few-in-sync', 'updateBrokerConfig'],
])('offers fewer copies only if the missing replica does not run (alive: %s)', (alive, kind, command) => {
  const master = broker(0, MASTER);
  const brokers = [{ ...master, config: new Map([...master.config!, ['minInSyncReplicas', '2']]) }];
  const [first] = findingsOf({ ...group(healthy(), { inSync: own, notInSync: replicas(alive) }), brokers });
  expect([first?.kind, first?.commands.map(([name]) => name)]).toEqual([kind, [command]]);
});

it.each([
  ['127.0.0.1', []],
  ['10.0.0.1', ['replicas-together', 'controllers-together']],
])('judges the placement of a cluster that is entirely at %s', (ip, kinds) => {
  const inSync = [1, 2].map((brokerId) => ({ brokerId, brokerAddress: `${ip}:${brokerId}`, alive: true }));
  const cluster = {
    ...group(healthy(), { inSync }),
    brokers: inSync.map(({ brokerAddress }, at) => broker(at, brokerAddress)),
    controllers: [{ address: `${ip}:9877` }],
  };
  expect(warningsOf(cluster).map(({ kind }) => kind)).toEqual(kinds);
});

describe('rejected requests', () => {
  const rejected = (code: string, request = 'SEND_MESSAGE_V2'): Snapshot => {
    const rejections = [{ request, code, topic: 'orders', count: 40, spanMs: 20_000 }];
    const serverReports = [MASTER, SLAVE].map((address) => ({ address, log: [], config: [], rejections }));
    return { ...healthy(), serverReports };
  };

  it.each([
    ['UNAUTHORIZED', 'requests-denied'],
    ['TOPIC_NOT_EXIST', 'topics-not-found'],
    ['CONSUMER_GROUP_NOT_FOUND', 'groups-not-found'],
    ['ILLEGAL_FILTER_EXPRESSION', 'filters-rejected'],
    ['SYSTEM_BUSY', 'requests-throttled'],
    ['MESSAGE_PROPERTY_CONFLICT_WITH_TYPE', 'requests-invalid'],
    ['PROXY_TIMEOUT', 'requests-failing'],
  ])('with %s are one warning for all servers', (code, kind) => {
    const requests = `SEND_MESSAGE_V2 topic=orders → ${code} (40× / 20 s)`;
    expect(warningsOf(rejected(code))).toMatchObject([{ kind, values: { requests, topics: 'orders' } }]);
  });

  it('are left to the problem that causes them', () => {
    const cluster = group(rejected('SERVICE_NOT_AVAILABLE'), { masterAddress: undefined, masterBrokerId: undefined });
    expect(warningsOf(cluster, findingsOf(cluster))).toEqual([]);
  });

  it('for a route end as soon as the topic exists', () => {
    const cluster = rejected('TOPIC_NOT_EXIST', 'GET_ROUTEINFO_BY_TOPIC');
    expect(warningsOf(slave(cluster, { topics: [{ topicName: 'orders' } as never] }))).toEqual([]);
  });
});
