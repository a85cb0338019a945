import { deflateSync } from 'node:zlib';
import type { Admin } from '@batonmq/admin';
import { nodeHost, silentLog, type TlsClientOptions } from '@batonmq/host';
import { RSocketTransport } from '@batonmq/raft';
import { RemotingClient, RequestCode, ResponseCode, signWith, type RemotingCommand } from '@batonmq/remoting';
import { createCertificate, clientTlsOptions, strictTls } from '../../harness/certificates';
import { eventually } from '../../harness/deadline';
import { Deployment, groupWhen, inSync, masterOf, startAll, type ServerProcess } from '../../harness/deployment';
import { replicaHandshake, probePort } from './support/probe-port';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';

const inner = { accessKey: 'cluster', secretKey: 'cluster-secret' };
const admin = { username: 'admin', password: 'admin-secret' };
const poor = { accessKey: 'poor', secretKey: 'poor-secret' };
const LIMIT_MS = 60_000;
const { NO_PERMISSION } = ResponseCode;

const access = {
  authenticationEnabled: 'true',
  authorizationEnabled: 'true',
  initAuthenticationUser: JSON.stringify(admin),
  innerClientAuthenticationCredentials: JSON.stringify(inner),
};

describe.each([
  ['access control', undefined],
  ['access control and permissive TLS', { 'tls.server.mode': 'permissive', 'tls.server.need.client.auth': 'optional' }],
  ['access control, enforced TLS and client certificates', { 'tls.server.mode': 'enforcing' }],
])('untrusted peers on a cluster with %s', (_name, tlsKeys) => {
  const host = nodeHost(silentLog);
  const isEnforced = tlsKeys?.['tls.server.mode'] === 'enforcing';
  let directory: string;
  let deployment: Deployment;
  let nameServer: ServerProcess;
  let controller: string;
  let replicas: ServerProcess[];
  let operator: Admin;
  let remoting: RemotingClient;
  /** The attacker uses TLS, with a client certificate if required. `tls-groups` covers attackers without one. */
  let tls: TlsClientOptions | undefined;

  beforeAll(async () => {
    directory = await temporaryDirectory('untrusted-peers');
    const keys = tlsKeys === undefined ? access : { ...access, ...strictTls(directory), ...tlsKeys };
    if (isEnforced) createCertificate(directory, 'client', 'authority');
    if (tlsKeys !== undefined) tls = isEnforced ? clientTlsOptions(directory, 'client') : { rejectUnauthorized: false };
    deployment = new Deployment(directory);
    const { names, controllers } = await deployment.nameServers(1, 1, keys);
    nameServer = names[0] as ServerProcess;
    controller = controllers;
    replicas = await deployment.brokers(2, nameServer.address, controller, keys);
    await startAll(deployment.processes);
    operator = deployment.admin(nameServer.address, controller, { credentials: inner, ...(tls && { tls }) });
    await groupWhen(operator, 'both are in sync', inSync(2), LIMIT_MS);
    await eventually(LIMIT_MS, 'a route', async () => (await operator.clusterInfo()).brokers.get('broker-a')?.has(0));
    remoting = new RemotingClient(host, { tls });
    const user = { username: poor.accessKey, password: poor.secretKey, userType: 'Normal' };
    const made = await invoke(await master(), RequestCode.AUTH_CREATE_USER, inner, { username: user.username }, user);
    expect(made.code).toBe(0);
  }, 4 * LIMIT_MS);

  afterAll(async () => {
    await remoting?.stop();
    await deployment?.stop();
    await removeTemporaryDirectory(directory);
  }, LIMIT_MS);

  const master = async (): Promise<string> => (await masterOf(operator, replicas)).address;

  /** A single request may time out on a busy machine. */
  const groupState = async () => {
    const group = await groupWhen(operator, 'the group is known', ({ masterEpoch }) => masterEpoch > 0, LIMIT_MS);
    const { masterBrokerId, masterAddress, masterEpoch } = group;
    return { masterBrokerId, masterAddress, masterEpoch, set: group.inSync.map(({ brokerId }) => brokerId).sort() };
  };

  const invoke = (
    address: string,
    code: number,
    user?: typeof inner,
    header: Record<string, string> = {},
    body?: object,
  ): Promise<RemotingCommand> => {
    const bytes = body === undefined || Buffer.isBuffer(body) ? body : Buffer.from(JSON.stringify(body));
    const request = { code, header, ...(bytes && { body: bytes }) };
    const signed = user === undefined ? request : signWith(host.checksums, user)(request);
    return remoting.invoke(address, signed, LIMIT_MS);
  };

  it(
    "registration, election and other broker requests require the cluster's signature",
    async () => {
      const before = await groupState();
      const group = { clusterName: 'DefaultCluster', brokerName: 'broker-a' };
      const claim = { ...group, brokerId: '3', brokerAddress: '127.0.0.1:1', brokerAddr: '127.0.0.1:1' };
      const steps = {
        [RequestCode.CONTROLLER_APPLY_BROKER_ID]: {
          ...group,
          appliedBrokerId: '3',
          registerCheckCode: '127.0.0.1:1;1',
        },
        [RequestCode.CONTROLLER_REGISTER_BROKER]: claim,
        [RequestCode.BROKER_HEARTBEAT]: { ...claim, epoch: '9', maxOffset: '99', heartbeatTimeoutMills: '99999' },
        [RequestCode.CONTROLLER_ELECT_MASTER]: { ...claim, designateElect: 'true' },
        [RequestCode.CONTROLLER_GET_NEXT_BROKER_ID]: group,
        [RequestCode.CONTROLLER_ALTER_SYNC_STATE_SET]: { ...group, masterBrokerId: '1', masterEpoch: '1' },
        [RequestCode.UPDATE_CONTROLLER_CONFIG]: {},
        [RequestCode.CLEAN_BROKER_DATA]: { ...group, isCleanLivingBroker: 'true' },
      };
      for (const [code, header] of Object.entries(steps)) {
        for (const user of [undefined, poor]) {
          expect([code, (await invoke(controller, Number(code), user, header)).code]).toEqual([code, NO_PERMISSION]);
        }
      }
      expect(await groupState()).toEqual(before);
    },
    LIMIT_MS,
  );

  it(
    'name servers reject forged registrations and unregistrations',
    async () => {
      const address = await master();
      const broker = { clusterName: 'DefaultCluster', brokerName: 'broker-a', brokerId: '0', haServerAddr: '' };
      const topics = { topicConfigSerializeWrapper: { topicConfigTable: { TBW102: {} } } };
      for (const user of [undefined, poor]) {
        const gone = await invoke(nameServer.address, RequestCode.UNREGISTER_BROKER, user, {
          ...broker,
          brokerAddr: address,
        });
        const invented = { ...broker, brokerAddr: '127.0.0.1:1', compressed: 'false', bodyCrc32: '0' };
        const taken = await invoke(nameServer.address, RequestCode.REGISTER_BROKER, user, invented, topics);
        expect([gone.code, taken.code]).toEqual([NO_PERMISSION, NO_PERMISSION]);
      }
      const { brokers } = await operator.clusterInfo();
      expect(brokers.get('broker-a')?.get(0)).toBe(address);
    },
    LIMIT_MS,
  );

  it(
    'brokers do not trust a forged forwarding marker',
    async () => {
      const header = {
        a: 'p',
        b: 'orders',
        c: 'TBW102',
        d: '4',
        e: '0',
        f: '0',
        g: '0',
        h: '0',
        batonHop: '1',
      } as const;
      for (const { name, address } of replicas) {
        for (const user of [undefined, poor]) {
          expect([name, (await invoke(address, RequestCode.SEND_MESSAGE_V2, user, header)).code]).toEqual([
            name,
            NO_PERMISSION,
          ]);
        }
      }
    },
    LIMIT_MS,
  );

  it(
    'expensive requests and role changes are rejected',
    async () => {
      const names = nameServer.address;
      const broker = await master();
      const before = await groupState();
      const invented = {
        clusterName: 'Evil',
        brokerName: 'evil',
        brokerId: '0',
        brokerAddr: '127.0.0.1:1',
        haServerAddr: '',
      };
      const circle = { topicConfigSerializeWrapper: { topicQueueMappingInfoMap: { TBW102: { $ref: '$' } } } };
      const groups = Array.from({ length: 20_000 }, (_, index) => ({
        groupName: `g${index}`,
        subscriptionDataSet: [],
      }));
      const held = {
        topic: 'orders',
        consumerGroup: 'g',
        queueId: '0',
        sysFlag: '2',
        suspendTimeoutMillis: '99999999',
      };
      const attacks: [string, number, Record<string, string>, object?][] = [
        [names, RequestCode.REGISTER_BROKER, invented, circle],
        [names, RequestCode.REGISTER_BROKER, { ...invented, compressed: 'true' }, deflateSync(Buffer.alloc(64 << 20))],
        [names, RequestCode.REGISTER_BROKER, invented, Buffer.from(`[${'1,'.repeat(4e6)}`)],
        [broker, RequestCode.HEART_BEAT, {}, { clientID: 'evil', consumerDataSet: groups }],
        [broker, RequestCode.PULL_MESSAGE, held],
        [broker, RequestCode.UPDATE_AND_CREATE_TOPIC, { topic: 'wide', writeQueueNums: '2147483647' }],
        [broker, RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'orders' }],
        [broker, RequestCode.UPDATE_BROKER_CONFIG, {}, Buffer.from('allAckInSyncStateSet=false')],
        [
          broker,
          RequestCode.NOTIFY_BROKER_ROLE_CHANGED,
          { masterBrokerId: '3', masterEpoch: '9' },
          { syncStateSet: [3] },
        ],
      ];
      for (const [address, code, header, body] of attacks) {
        for (const user of [undefined, poor]) {
          expect([code, (await invoke(address, code, user, header, body)).code]).toEqual([code, NO_PERMISSION]);
        }
      }
      expect(await groupState()).toEqual(before);
    },
    LIMIT_MS,
  );

  it(
    'each of twenty attempted user names is logged',
    async () => {
      const names = Array.from({ length: 20 }, (_, index) => `guess-${index}`);
      const broker = await masterOf(operator, replicas);
      for (const accessKey of names) {
        await invoke(broker.address, RequestCode.GET_BROKER_CONFIG, { accessKey, secretKey: 'x' });
      }
      await eventually(LIMIT_MS, 'all are written', () => names.every((name) => broker.output.includes(`"${name}"`)));
    },
    LIMIT_MS,
  );

  it.each([2, 1, 77])(
    'a peer impersonating replica %i on the HA port gets no log data and has no effect',
    async (id) => {
      const { port } = await masterOf(operator, replicas);
      const before = await groupState();
      // At most the handshake response: max offset and epochs.
      const most = 20 + 12 * before.masterEpoch;
      for (const way of new Set([undefined, tls])) {
        expect(await probePort(port + 1, way, replicaHandshake(id), most)).toBeLessThanOrEqual(most);
      }
      expect(await groupState()).toEqual(before);
    },
    LIMIT_MS,
  );

  it(
    'a non-member cannot vote or lead on the controller port',
    async () => {
      const warnings: string[] = [];
      const log = { ...silentLog, warn: (_fields: object, text: string) => void warnings.push(text) };
      const transport = new RSocketTransport({ ...host, log }, { ...(tls === undefined ? {} : { tls }) });
      const heard: object[] = [];
      const peers = [
        { id: 'n0', address: controller },
        { id: 'untrusted', address: '127.0.0.1:1' },
      ];
      const receiver = { message: (_from: string, message: object) => void heard.push(message), unreachable: () => {} };
      await transport.start({ group: 'group1', id: 'untrusted', peers, peersIndex: 1e12 }, receiver);
      const vote = {
        kind: 'vote',
        term: 2 ** 52,
        pre: false,
        lastIndex: 1e12,
        lastTerm: 1e12,
        transfer: true,
      } as const;
      const before = await groupState();
      await eventually(LIMIT_MS, 'it is rejected', () => {
        transport.send('n0', vote);
        transport.send('n0', { kind: 'heartbeat', term: 6000, commitIndex: 1e12, round: 1 });
        transport.send('n0', { kind: 'append', term: 6000, prevIndex: 0, prevTerm: 0, entries: [], commitIndex: 1e12 });
        return warnings.length > 0;
      });
      await transport.stop();
      expect(heard).toEqual([]);
      expect(await groupState()).toEqual(before);
    },
    LIMIT_MS,
  );
});
