import { anyMachine, parseProperties } from '@batonmq/config';
import { freePorts, nodeHost, silentLog, startAll } from '@batonmq/host';
import { RemotingClient, RequestCode, signWith, type Credentials } from '@batonmq/remoting';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { program } from './program';

const host = nodeHost(silentLog);
const inner = { accessKey: 'inner', secretKey: 'cluster-secret' };

it('with access control, accepts only requests from the cluster', async () => {
  const [port] = (await freePorts(1)) as [number];
  const directory = mkdtempSync(join(tmpdir(), 'controller-access-'));
  const keys = `
    controllerDLegerGroup=group1
    controllerDLegerPeers=n0-127.0.0.1:${port}
    controllerDLegerSelfId=n0
    controllerStorePath=${directory}
    bindAddress=127.0.0.1
    authenticationEnabled=true
    authorizationEnabled=true
    innerClientAuthenticationCredentials=${JSON.stringify(inner)}`;
  const { components } = program.compose(host, { map: parseProperties(keys), source: 'test', machine: anyMachine });
  const invoke = async (who?: Credentials): Promise<number> => {
    const client = new RemotingClient(host, { sign: who && signWith(host.checksums, who) });
    const { code } = await client.invoke(`127.0.0.1:${port}`, { code: RequestCode.CONTROLLER_GET_METADATA_INFO }, 5000);
    await client.stop();
    return code;
  };
  const stop = await startAll(components, silentLog);
  try {
    // No master has provided the users, so a signature that does not match gets a temporary error.
    expect([await invoke(), await invoke({ ...inner, secretKey: 'guessed' }), await invoke(inner)]).toEqual([
      16, 14, 0,
    ]);
  } finally {
    await stop();
    rmSync(directory, { recursive: true });
  }
});
