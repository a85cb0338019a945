import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Directory, userRequests } from '@batonmq/auth';
import { anyMachine, parseProperties } from '@batonmq/config';
import { freePorts, nodeHost, silentLog, startAll } from '@batonmq/host';
import { RemotingClient, RemotingServer, RequestCode, signWith, writeJson, type Credentials } from '@batonmq/remoting';
import { RequestSigner } from '@batonmq/remoting/internals';
import { program } from './program';

const host = nodeHost(silentLog);
const inner = { accessKey: 'inner', secretKey: 'cluster-secret' };
const machine = { ...anyMachine, homeDir: mkdtempSync(join(tmpdir(), 'mqnamesrv-')) };
afterAll(() => rmSync(machine.homeDir, { recursive: true }));

it('admits only cluster nodes and users known to the brokers', async () => {
  const [port, brokerPort] = (await freePorts(2)) as [number, number];
  const keys = `
    listenPort=${port}
    bindAddress=127.0.0.1
    authenticationEnabled=true
    authorizationEnabled=true
    innerClientAuthenticationCredentials=${JSON.stringify(inner)}`;
  const { components } = program.compose(host, { map: parseProperties(keys), source: 'test', machine });
  // A minimal master that registers and serves its user table.
  const users = new Directory();
  users.createUser('operator', { password: 'secret', userType: 'Super' });
  const broker = new RemotingServer(host, { host: '127.0.0.1', port: brokerPort });
  const handlers = userRequests(users, () => true);
  const verdictsElsewhere = new Set<string>();
  broker.handleDefault((request) => {
    verdictsElsewhere.add(new RequestSigner(host.checksums).verify(Buffer.from(inner.secretKey), request, () => false));
    return handlers[request.code]?.(request);
  });
  const clients = new Map<string, RemotingClient>();
  const invoke = async (code: number, who?: Credentials, header = {}, body?: Buffer): Promise<number> => {
    const key = JSON.stringify(who ?? '');
    const client = clients.get(key) ?? new RemotingClient(host, { sign: who && signWith(host.checksums, who) });
    clients.set(key, client);
    const request = { code, header, ...(body === undefined ? {} : { body }) };
    return (await client.invoke(`127.0.0.1:${port}`, request, 5000)).code;
  };
  const stop = await startAll([...components, broker], silentLog);
  try {
    const registration = {
      brokerName: 'a',
      brokerAddr: `127.0.0.1:${brokerPort}`,
      clusterName: 'c',
      haServerAddr: '',
      brokerId: '0',
      compressed: 'false',
      bodyCrc32: '0',
    };
    const topics = writeJson({ topicConfigSerializeWrapper: { topicConfigTable: {} }, filterServerList: [] });
    expect(await invoke(RequestCode.REGISTER_BROKER, undefined, registration, topics)).toBe(16);
    expect(await invoke(RequestCode.GET_BROKER_CLUSTER_INFO)).toBe(16);
    expect(await invoke(RequestCode.REGISTER_BROKER, inner, registration, topics)).toBe(0);
    expect(await invoke(RequestCode.GET_BROKER_CLUSTER_INFO, { accessKey: 'operator', secretKey: 'secret' })).toBe(0);
    expect(await invoke(RequestCode.GET_BROKER_CLUSTER_INFO, { accessKey: 'operator', secretKey: 'other' })).toBe(16);
    expect([...verdictsElsewhere]).toEqual(['misdirected']);
  } finally {
    await Promise.all([...clients.values()].map((client) => client.stop()));
    await stop();
  }
});
