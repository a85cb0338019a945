import type { Admin } from '@batonmq/admin';
import type { Producer } from '@batonmq/client';
import { eventually } from './deadline';
import {
  Deployment,
  bodyOf,
  brokerPortOf,
  groupWhen,
  inSync,
  masterOf,
  startAll,
  type ServerProcess,
} from './deployment';
import { withTemporaryDirectory } from './paths';

export const TOPIC = 'Orders';
export const addresses = (processes: readonly ServerProcess[]): string =>
  processes.map(({ address }) => address).join(';');

type DeploymentTest = (deployment: Deployment, directory: string) => Promise<void>;

/** Wraps a test with a fresh deployment that is cleaned up afterwards. */
export const inDeployment = (test: DeploymentTest, brokerKeys?: Record<string, string>) => () =>
  withTemporaryDirectory('guide', async (directory) => {
    const deployment = new Deployment(directory, brokerKeys);
    try {
      await test(deployment, directory);
    } finally {
      await deployment.stop();
    }
  });

/** Like `inDeployment`, with the defaults of the deployment guide: a broker has only the keys that the test names. */
export const onGuideDefaults = (test: DeploymentTest) => inDeployment(test, {});

export interface ReadyDeployment {
  readonly names: ServerProcess[];
  readonly brokers: ServerProcess[];
  /** As in `controllerAddr`. */
  readonly controllers: string;
  readonly admin: Admin;
  readonly producer: Producer;
}

/** Name servers with embedded controllers and a group that is in sync and has the topic. */
export async function startDeployment(
  deployment: Deployment,
  shape: { names?: number; embedded?: number; brokers?: number },
  keys: { controller?: Record<string, string>; broker?: Record<string, string> } = {},
): Promise<ReadyDeployment> {
  const { names = 3, embedded = 3, brokers: count = 2 } = shape;
  const { names: processes, controllers } = await deployment.nameServers(names, embedded, keys.controller);
  const brokers = await deployment.brokers(count, addresses(processes), controllers, keys.broker);
  await startAll([...processes, ...brokers]);
  const admin = deployment.admin(addresses(processes), controllers);
  await groupWhen(admin, `${count} in sync`, inSync(count));
  await createTopic(admin, brokers);
  return { names: processes, brokers, controllers, admin, producer: deployment.producer(addresses(processes)) };
}

export const createTopic = (admin: Admin, brokers: readonly ServerProcess[]): Promise<true> =>
  eventually(20_000, 'the topic is created', async () => {
    await admin.createTopic((await masterOf(admin, brokers)).address, TOPIC, 4);
    return true as const;
  });

/** Kills the master and waits for another one that takes a send. @returns the one that was killed */
export async function failOver({
  admin,
  brokers,
  producer,
}: Pick<ReadyDeployment, 'admin' | 'brokers' | 'producer'>): Promise<ServerProcess> {
  const master = await masterOf(admin, brokers);
  const { masterEpoch } = await groupWhen(admin, 'a master', () => true);
  await master.kill();
  await groupWhen(admin, 'another master', (now) => now.masterEpoch > masterEpoch && now.masterAddress !== undefined);
  const receipt = await producer.send({ topic: TOPIC, body: bodyOf('after') });
  if (brokerPortOf(receipt) === master.port) throw new Error('the send went to the master that was killed');
  return master;
}
