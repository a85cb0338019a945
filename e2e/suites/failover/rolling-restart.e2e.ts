import { freePorts } from 'batonmq';
import { eventually } from '../../harness/deadline';
import { Deployment, bodyOf, groupWhen, inSync, startAll, type ServerProcess } from '../../harness/deployment';
import { withTemporaryDirectory } from '../../harness/paths';

const TOPIC = 'Orders';

/** The response that a preStop hook would get. */
async function invoke(port: number): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${port}/isSafeToStop`);
  return `${response.status} ${(await response.text()).trim()}`;
}

test('no send fails when each node is restarted as soon as it is safe to stop', () =>
  withTemporaryDirectory('rolling', async (directory) => {
    const deployment = new Deployment(directory);
    try {
      const { names, controllers } = await deployment.nameServers(3, 3);
      const nameServers = names.map(({ address }) => address).join(';');
      const brokers = await deployment.brokers(3, nameServers, controllers, { minInSyncReplicas: 2 });
      const ports = new Map<ServerProcess, number>();
      for (const [index, port] of (await freePorts(6)).entries()) {
        const part = [...names, ...brokers][index] as ServerProcess;
        part.configure({ operatorPort: port, operatorHost: '127.0.0.1' });
        ports.set(part, port);
      }
      const portOf = (part: ServerProcess): number => ports.get(part) as number;
      await startAll([...names, ...brokers]);
      const admin = deployment.admin(nameServers, controllers);
      const group = await groupWhen(admin, '3 in sync', inSync(3));
      await admin.createTopic(group.masterAddress as string, TOPIC, 4);

      const producer = deployment.producer(nameServers);
      const sent: string[] = [];
      let sending = true;
      const traffic = (async () => {
        for (let i = 0; sending; i++) {
          await producer.send({ topic: TOPIC, body: bodyOf(`${i}`) });
          sent.push(`${i}`);
        }
      })();
      for (const part of [...brokers, ...names]) {
        await eventually(30_000, `${part.name} is safe to stop`, async () =>
          (await invoke(portOf(part))).startsWith('200'),
        );
        await part.kill('SIGTERM');
        const same = part.program === 'mqbroker' ? brokers : names;
        const [other] = same.filter((one) => one !== part) as [ServerProcess];
        // Two of three are needed, so neither of the remaining two is safe to stop.
        expect(await invoke(portOf(other))).toMatch(/^503 (?:routes: .*\n)?(?:sends|quorum): /);
        await part.start();
      }
      sending = false;
      await traffic;
      const read = await deployment.read(nameServers, TOPIC, (bodies) => sent.every((body) => bodies.has(body)));
      expect(new Set(read).size).toBe(sent.length);
    } finally {
      await deployment.stop();
    }
  }));
