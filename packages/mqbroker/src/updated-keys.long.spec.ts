import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import type { Broker } from '@batonmq/broker';
import { anyMachine, parseProperties } from '@batonmq/config';
import { nodeHost, silentLog } from '@batonmq/host';
import { RemotingClient, RequestCode } from '@batonmq/remoting';
import { program } from './program';

it('tells the gate of a brokerIP1 that an update has set to its default', async () => {
  const store = mkdtempSync(`${tmpdir()}/updated-keys-`);
  const host = nodeHost(silentLog);
  const map = parseProperties('brokerName=a\nlistenPort=0\nbindAddress=127.0.0.1\nmappedFileSizeCommitLog=8388608');
  map.set('storePathRootDir', store);
  const { components, updatedKeys } = program.compose(host, { map, source: 'test', machine: anyMachine });
  const broker = components[0] as Broker;
  const client = new RemotingClient(host);
  await broker.start();

  try {
    const { brokerIP1 } = broker.config;
    expect(updatedKeys?.()).toEqual(new Map());
    const request = { code: RequestCode.UPDATE_BROKER_CONFIG, body: Buffer.from(`brokerIP1=${brokerIP1}`) };
    expect(await client.invoke(`127.0.0.1:${broker.port}`, request, 600_000)).toMatchObject({ code: 0 });
    expect(updatedKeys?.()).toEqual(new Map([['brokerIP1', brokerIP1]]));
  } finally {
    await client.stop();
    await broker.stop();
    rmSync(store, { recursive: true });
  }
});
