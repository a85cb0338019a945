import { join } from 'node:path';
import { nodeHost, silentLog, type TlsClientOptions } from '@batonmq/host';
import { RemotingClient, RequestCode } from '@batonmq/remoting';
import { createCertificate, clientTlsOptions, strictTls } from '../../harness/certificates';
import { eventually } from '../../harness/deadline';
import { Deployment, groupWhen, inSync, masterOf, startAll, type ServerProcess } from '../../harness/deployment';
import { javaMember } from '../../harness/java-member';
import type { JavaServer } from '../../harness/java-server';
import { replicaHandshake, probePort } from './support/probe-port';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { interopSuite } from '../../harness/jest/interop-suite';

const LIMIT_MS = 120_000;
/** A send succeeds only once the slave has the message. */
const MASTER = { enableControllerMode: 'false', brokerId: '0', brokerRole: 'SYNC_MASTER', inSyncReplicas: '2' };
const SLAVE = { enableControllerMode: 'false', brokerId: '1', brokerRole: 'SLAVE' };
const NAMED = { haTrustedAddresses: '127.0.0.1' };
/** The classic HA offset report for an empty log. */
const FROM_THE_START = Buffer.alloc(8);

const host = nodeHost(silentLog);
let directory: string;
let deployment: Deployment;
let java: JavaServer | undefined;
let keys: Record<string, string>;
let member: TlsClientOptions;
/** Plain text, no certificate, and a self-signed certificate. */
let untrustedPeers: (TlsClientOptions | undefined)[];

beforeEach(async () => {
  directory = await temporaryDirectory('tls-groups');
  keys = strictTls(directory);
  createCertificate(directory, 'untrusted');
  member = clientTlsOptions(directory, 'node');
  untrustedPeers = [undefined, { rejectUnauthorized: false }, clientTlsOptions(directory, 'untrusted')];
  deployment = new Deployment(directory);
});

afterEach(async () => {
  await java?.kill();
  await deployment.stop();
  await removeTemporaryDirectory(directory);
});

/** @returns the response code; undefined if there is no response */
async function send(address: string, tls: TlsClientOptions | undefined): Promise<number | undefined> {
  const client = new RemotingClient(host, { tls });
  const header = { a: 'p', b: 'orders', c: 'TBW102', d: '4', e: '0', f: '0', g: '1', h: '0', i: '' };
  const request = { code: RequestCode.SEND_MESSAGE_V2, header, body: Buffer.from('secret') };
  const response = await client.invoke(address, request, 30_000).catch(() => undefined);
  await client.stop();
  return response?.code;
}

const acknowledges = (address: string) =>
  eventually(LIMIT_MS, `${address} takes a message`, async () => (await send(address, member)) === 0);

async function startNames(count: number) {
  const { names: processes, controllers } = await deployment.nameServers(count, count, keys);
  await startAll(processes);
  const names = processes.map(({ address }) => address).join(';');
  const ours = async (own: Record<string, string> = {}): Promise<ServerProcess> => {
    const [part] = (await deployment.brokers(1, names, controllers, { ...keys, ...own })) as [ServerProcess];
    await part.start();
    return part;
  };
  const theirs = async (own: Record<string, string> = {}): Promise<{ address: string }> => {
    const small = { mappedFileSizeCommitLog: String(4 << 20), allAckInSyncStateSet: String(!('brokerId' in own)) };
    const part = await javaMember(join(directory, 'java'), { names, controllers, system: keys }, { ...small, ...own });
    java = part.server;
    java.start();
    return part;
  };
  return { names, controllers, ours, theirs, admin: deployment.admin(names, controllers, { tls: member }) };
}

describe('TLS with client certificates, and no access control', () => {
  it('three controllers and two replicas fail over, and no port responds to an untrusted peer', async () => {
    const { names, controllers, ours, admin } = await startNames(3);
    const brokers = [await ours(), await ours()];
    await groupWhen(admin, 'both are in sync', inSync(2));
    const master = await masterOf(admin, brokers);
    const fast = `127.0.0.1:${master.port - 2}`;
    await acknowledges(fast);
    for (const address of [master.address, fast, ...names.split(';'), ...controllers.split(';')]) {
      expect(await send(address, member)).toBeDefined();
      for (const tls of untrustedPeers) expect([address, await send(address, tls)]).toEqual([address, undefined]);
    }
    for (const tls of untrustedPeers) expect(await probePort(master.port + 1, tls, replicaHandshake(2))).toBe(0);
    await master.kill();
    await acknowledges((brokers.find((one) => one !== master) as ServerProcess).address);
  });

  it('without a controller, a slave can replicate and an untrusted peer cannot', async () => {
    const { ours } = await startNames(1);
    const master = await ours(MASTER);
    await ours(SLAVE);
    await acknowledges(master.address);
    for (const tls of untrustedPeers) expect(await probePort(master.port + 1, tls, FROM_THE_START)).toBe(0);
    expect(await probePort(master.port + 1, member, FROM_THE_START)).toBeGreaterThan(0);
  });

  it('a trusted address may use plain text only on the HA port', async () => {
    const { ours } = await startNames(1);
    const master = await ours(NAMED);
    await acknowledges(master.address);
    expect(await probePort(master.port + 1, undefined, replicaHandshake(2))).toBeGreaterThan(0);
    expect(await send(master.address, undefined)).toBeUndefined();
  });

  it.each([
    ['with', {}, {}],
    ['without', MASTER, SLAVE],
  ])('%s a controller, a slave prefers TLS to a trusted master that supports it', async (_, first, second) => {
    const { ours } = await startNames(1);
    await ours(first);
    const slave = await ours({ ...second, ...NAMED });
    await eventually(LIMIT_MS, 'it follows', () => slave.output.includes('following the master'));
  });
});

interopSuite('a Java broker in haTrustedAddresses of a group that enforces TLS', ['jdk', 'maven'], () => {
  it('is slave and then master under controllers', async () => {
    const { ours, theirs, admin } = await startNames(1);
    const first = await ours(NAMED);
    await acknowledges(first.address);
    const { address } = await theirs();
    await groupWhen(admin, 'theirs follows', inSync(2), LIMIT_MS);
    await first.kill();
    await acknowledges(address);
    await first.start();
    await groupWhen(admin, 'ours follows', inSync(2), LIMIT_MS);
  });

  it('is slave without a controller', async () => {
    const { ours, theirs } = await startNames(1);
    const master = await ours({ ...MASTER, ...NAMED });
    await theirs(SLAVE);
    await acknowledges(master.address);
  });

  it('is master without a controller, and is followed only once it is trusted', async () => {
    const { ours, theirs } = await startNames(1);
    const master = await theirs(MASTER);
    const slave = await ours(SLAVE);
    await eventually(LIMIT_MS, 'it logs the remedy', () => slave.output.includes('haTrustedAddresses'));
    expect(await send(master.address, member)).not.toBe(0);
    await slave.kill();
    slave.configure(NAMED);
    await slave.start();
    await acknowledges(master.address);
  });
});
