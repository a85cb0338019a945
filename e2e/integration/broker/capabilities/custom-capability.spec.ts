import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { capabilities, catalogOf, type Capability } from '@batonmq/broker';
import { Requests, type RequestDeclaration } from '@batonmq/protocol';
import {
  RemotingClient,
  RequestCode,
  decodeReply,
  signWith,
  type ExtFields,
  type OutgoingRequest,
  type RemotingCommand,
} from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { createProxy } from '../../support/proxied-run';

interface Example {
  readonly holds: Capability;
  readonly ReleaseHold: RequestDeclaration<{ topic: string; hold: string }, undefined, { withinMs: number }>;
}

const RELEASE = 9001;
const TIMEOUT_MS = 3000;

/** The example of the README as a module beside this spec, so that it finds packages as a user's would. */
function readExample(): Example {
  const readme = readFileSync(join(__dirname, '../../../../packages/broker/src/capabilities/README.md'), 'utf8');
  const source = /<!-- example: run through a failover[^>]*-->\s*```ts\n([\s\S]*?)```/.exec(readme)?.[1] ?? '';
  const directory = mkdtempSync(join(__dirname, 'example-'));
  try {
    writeFileSync(join(directory, 'holds.ts'), source);
    return jest.requireActual(join(directory, 'holds.ts'));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

it('the README capability holds messages across a failover and releases them on the new master', async () => {
  const cluster = new SimulatedCluster({
    seed: 3,
    controllers: 1,
    capabilities: [readExample().holds, ...capabilities],
  });
  await cluster.start();
  await cluster.createTopic('Orders', 1);
  const client = new RemotingClient(cluster.client('shop'));
  const invokeMaster = async (code: number, header: ExtFields, body = ''): Promise<number> => {
    let responded: number | undefined;
    const request = { code, header, ...(body === '' ? {} : { body: Buffer.from(body) }) };
    client.invoke(cluster.master?.address ?? '', request, TIMEOUT_MS).then(
      (response) => {
        responded = response.code;
      },
      () => {
        responded = -1;
      },
    );
    await cluster.until('a response', 60_000, () => responded !== undefined);
    return responded as number;
  };
  const send = (body: string, properties: string): Promise<number> => {
    const header = Requests.SendMessageV2.header.encode({
      producerGroup: 'shop',
      topic: 'Orders',
      defaultTopic: 'TBW102',
      defaultTopicQueueNums: 1,
      queueId: 0,
      sysFlag: 0,
      bornTimestamp: 1,
      flag: 0,
      properties,
      reconsumeTimes: 0,
      unitMode: false,
      maxReconsumeTimes: undefined,
      batch: false,
      bname: undefined,
    });
    return invokeMaster(RequestCode.SEND_MESSAGE_V2, header, body);
  };
  const delivered = (): number => cluster.master?.service?.store.maxOffsetInQueue('Orders', 0) ?? 0;

  expect(await send('held', 'HOLD\u0001audit\u0002')).toBe(0);
  expect(await send('later', 'HOLD\u0001board\u0002')).toBe(0);
  expect(await send('plain', '')).toBe(0);
  expect(await invokeMaster(RELEASE, { topic: 'Orders', hold: 'board' })).toBe(0);
  await cluster.world.run(5000);
  expect(delivered()).toBe(1);

  // The next master knows what was released, because the table is replicated.
  cluster.kill(cluster.master!.name);
  await cluster.until('there is another master', 60_000, () => cluster.groupState()?.masterEpoch === 2);
  await cluster.until('it serves', 60_000, () => cluster.master?.service?.role.isMaster === true);
  await cluster.world.run(5000);
  expect(delivered()).toBe(1);
  expect(await invokeMaster(RELEASE, { topic: 'Orders', hold: 'audit' })).toBe(0);
  await cluster.until('all is delivered', 60_000, () => delivered() === 3);
});

it('its request, key and permission work through a proxy, a slave and a failover', async () => {
  const { holds, ReleaseHold } = readExample();
  const list = [...capabilities, holds];
  const inner = JSON.stringify({ accessKey: 'cluster', secretKey: 'secret' });
  const cluster = new SimulatedCluster({
    seed: 3,
    controllers: 1,
    capabilities: list,
    brokerProperties: {
      authenticationEnabled: 'true',
      authorizationEnabled: 'true',
      innerClientAuthenticationCredentials: inner,
      holdCheckMs: '700',
    },
  });
  await cluster.start();
  const host = cluster.client('tool');
  const client = new RemotingClient(host);
  const invoke = async (accessKey: string, address: string, request: OutgoingRequest): Promise<RemotingCommand> => {
    let settled = false;
    const signed = signWith(host.checksums, { accessKey, secretKey: 'secret' })(request);
    const response = client.invoke(address, signed, 10_000).finally(() => {
      settled = true;
    });
    await cluster.until('a response', 60_000, () => settled);
    return response;
  };
  const first = cluster.master!;
  for (const [username, action] of [
    ['auditor', 'Update'],
    ['shop', 'Pub'],
  ] as const) {
    const entries = [{ resource: 'Topic:Orders', actions: [action], decision: 'Allow' }];
    await invoke('cluster', first.address, Requests.AuthCreateUser.request({ username }, { password: 'secret' }));
    await invoke(
      'cluster',
      first.address,
      Requests.AuthCreateAcl.request({ subject: `User:${username}` }, { policies: [{ entries }] }),
    );
  }
  const access = {
    authenticationEnabled: true,
    authorizationEnabled: true,
    innerClientAuthenticationCredentials: inner,
  };
  const { nameServer: proxy } = createProxy(cluster, 'proxy', access, undefined, catalogOf(list));
  await cluster.world.run(1000);

  const check = async (address: string): Promise<void> => {
    const release = (user: string, topic: string) =>
      invoke(user, address, ReleaseHold.request({ topic, hold: address }));
    expect(decodeReply(ReleaseHold, await release('auditor', 'Orders')).header).toEqual({ withinMs: 700 });
    expect((await release('auditor', 'Payroll')).remark).toContain('no permission to access Topic:Payroll (Update)');
    expect((await release('shop', 'Orders')).remark).toContain('no permission to access Topic:Orders (Update)');
  };
  await check(proxy);
  await check(cluster.brokers.find((one) => one !== first)!.address);
  // The request arrives while there is no master, and is sent only once.
  cluster.kill(first.name);
  await check(proxy);
  expect(cluster.groupState()?.masterEpoch).toBe(2);
});
