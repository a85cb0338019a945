import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { LocalCluster } from 'batonmq';
import { createCertificate, strictTls } from '../../harness/certificates';
import { javaClient, type Client } from '../../harness/client-programs';
import { eventually } from '../../harness/deadline';
import { Deployment, startAll, type ServerProcess } from '../../harness/deployment';
import { javaMember, javaNameServer } from '../../harness/java-member';
import type { JavaServer } from '../../harness/java-server';
import type { LineProgram } from '../../harness/line-program';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { interopSuite } from '../../harness/jest/interop-suite';

const COUNT = 600;
const FEW = 20;

/** RocketMQ's client with system properties of its own. */
function clientWith(home: string, flags: Record<string, string>): Promise<Client> {
  mkdirSync(home, { recursive: true });
  return javaClient(
    'client-5.4.0',
    home,
    Object.entries(flags).map(([key, value]) => `-D${key}=${value}`),
  );
}

interopSuite('TLS with the Java client', ['jdk', 'maven'], () => {
  let directory: string;
  let cluster: LocalCluster;
  const file = (name: string): string => join(directory, name);

  const known = () =>
    clientWith(file('java-known'), {
      'tls.enable': 'true',
      'tls.test.mode.enable': 'false',
      'tls.client.certPath': file('client.crt'),
      'tls.client.keyPath': file('client.key'),
      'tls.client.authServer': 'true',
      'tls.client.trustCertPath': file('authority.crt'),
    });

  beforeAll(async () => {
    directory = await temporaryDirectory('tls');
    createCertificate(directory, 'authority');
    for (const name of ['server', 'renewed', 'client']) createCertificate(directory, name, 'authority');
    await clientWith(file('java-compiled'), {});
    const all = {
      'tls.enable': 'true',
      'tls.server.certPath': file('server.crt'),
      'tls.server.keyPath': file('server.key'),
      'tls.server.need.client.auth': 'optional',
      'tls.server.authClient': 'true',
      'tls.server.trustCertPath': file('authority.crt'),
    };
    cluster = new LocalCluster({
      directory: file('cluster'),
      nameServers: 1,
      brokers: 1,
      // Operators ask name servers and controllers in plain text here.
      namesrvProperties: { ...all, 'tls.server.mode': 'permissive' },
      brokerProperties: { ...all, 'tls.server.mode': 'enforcing' },
    });
    await cluster.start();
  });

  afterAll(async () => {
    await cluster?.stop();
    await removeTemporaryDirectory(directory);
  });

  it('sends and receives, with certificates renewed on the way', async () => {
    const java = await known();
    const target = { namesrv: cluster.namesrvAddress, topic: 'secret' };
    const consumed = new Set<number>();
    const load = { count: COUNT, rate: 100, giveUpMs: 120_000 };
    const consumer = java.consumer({ ...target, group: 'readers' }, (event) => {
      if (event.event === 'consumed') consumed.add(Number(event['n']));
    });
    let acknowledged = 0;
    const producer = java.producer({ ...target, ...load, group: 'writers' }, (event) => {
      if (event.event === 'ack') acknowledged += 1;
    });
    try {
      await eventually(120_000, 'the first messages', () => acknowledged > COUNT / 10);
      copyFileSync(file('renewed.crt'), file('server.crt'));
      copyFileSync(file('renewed.key'), file('server.key'));
      expect(await producer.first('done', 120_000)).toMatchObject({ acked: COUNT, gaveUp: 0 });
      await eventually(60_000, 'all messages', () => consumed.size === COUNT);
      const master = await cluster.masterNode();
      const [host, port] = master.address.split(':');
      const shown = execFileSync('openssl', ['s_client', '-connect', `${host}:${port}`], { input: '', stdio: 'pipe' });
      expect(String(shown)).toMatch(/subject=CN ?= ?renewed/);
    } finally {
      producer.kill();
      consumer.kill();
    }
  });

  it('is rejected in plain text', async () => {
    const java = await clientWith(file('java-plain'), {});
    const target = { namesrv: cluster.namesrvAddress, topic: 'secret', group: 'plain' };
    const producer = java.producer({ ...target, count: 1, rate: 1, giveUpMs: 3000 }, () => {});
    try {
      expect(await producer.first('done', 60_000)).toMatchObject({ acked: 0, gaveUp: 1 });
    } finally {
      producer.kill();
    }
  });
});

interopSuite("TLS between RocketMQ's servers and ours", ['jdk', 'maven'], () => {
  let directory: string;
  let deployment: Deployment;
  let java: JavaServer[];
  let tls: Record<string, string>;

  beforeEach(async () => {
    directory = await temporaryDirectory('tls-servers');
    tls = strictTls(directory);
    deployment = new Deployment(directory);
    java = [];
  });

  afterEach(async () => {
    await Promise.all(java.map((server) => server.kill()));
    await deployment.stop();
    await removeTemporaryDirectory(directory);
  });

  /** A client of RocketMQ's with these properties sends and receives through the name server. */
  const serves = async (namesrv: string, system: Record<string, string>): Promise<void> => {
    const client = await clientWith(join(directory, 'client'), system);
    const target = { namesrv, topic: 'secret' };
    const load = { count: FEW, rate: 100, giveUpMs: 120_000 };
    const producer = client.producer({ ...target, ...load, group: 'writers' }, () => {});
    const consumed = new Set<unknown>();
    let consumer: LineProgram | undefined;
    try {
      expect(await producer.first('done', 180_000)).toMatchObject({ acked: FEW, gaveUp: 0 });
      consumer = client.consumer({ ...target, group: 'readers' }, (event) => {
        if (event.event === 'consumed') consumed.add(event['n']);
      });
      await eventually(60_000, 'all messages', () => consumed.size === FEW);
    } finally {
      producer.kill();
      consumer?.kill();
    }
  };

  /** All servers have these properties. @returns address of the name server */
  const started: Record<string, (system: Record<string, string>) => Promise<string>> = {
    async "our name server and controller with RocketMQ's broker"(system) {
      const { names, controllers } = await deployment.nameServers(1, 1, system);
      await startAll(names);
      const [{ address }] = names as [ServerProcess];
      const { server } = await javaMember(join(directory, 'java'), { names: address, controllers, system });
      java.push(server);
      server.start();
      return address;
    },
    async "RocketMQ's name server and controller with our broker"(system) {
      const theirs = await javaNameServer(join(directory, 'java'), { withController: true, system });
      java.push(theirs.server);
      theirs.server.start();
      await startAll(await deployment.brokers(1, theirs.address, theirs.controllers, system));
      return theirs.address;
    },
  };

  for (const [who, start] of Object.entries(started)) {
    it(`${who} serve a client`, async () => serves(await start(tls), tls));

    it(`${who} serve plain and TLS clients without TLS configuration`, async () => {
      const namesrv = await start({});
      await serves(namesrv, {});
      await serves(namesrv, { 'tls.enable': 'true' });
    });
  }
});
