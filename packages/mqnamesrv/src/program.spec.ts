import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { anyMachine, loadConfigFile, parseProperties } from '@batonmq/config';
import { freePorts, nodeHost, silentLog, startAll } from '@batonmq/host';
import { RemotingClient } from '@batonmq/remoting';
import { program } from './program';

const GUIDE = `
enableControllerInNamesrv = true
controllerDLegerGroup = group1
controllerDLegerPeers = n0-127.0.0.1:9877;n1-127.0.0.1:9878;n2-127.0.0.1:9879
controllerDLegerSelfId = n0
controllerStorePath = /home/admin/DledgerController
enableElectUncleanMaster = false
notifyBrokerRoleChanged = true
`;

const compose = (text: string) =>
  program.compose(nodeHost(silentLog), { map: parseProperties(text), source: 'test', machine: anyMachine });

/** The classes of the components, without those for access control. */
const serversIn = (components: readonly object[]): string[] =>
  components.map((one) => one.constructor.name).filter((name) => name !== 'Object');

describe('mqnamesrv', () => {
  it('touches no file before it starts', () => {
    const host = nodeHost(silentLog);
    const calls = (['makeDirs', 'open', 'list', 'readAll', 'stage', 'lock'] as const).map((name) =>
      jest.spyOn(host.files, name),
    );
    program.compose(host, { map: parseProperties(GUIDE), source: 'test', machine: anyMachine });
    expect(calls.flatMap(({ mock }) => mock.calls.map(([path]) => path))).toEqual([]);
  });

  it('embeds a controller if configured and reports both as started', () => {
    const { components, ready } = compose(GUIDE);
    expect(serversIn(components)).toEqual(['NameServer', 'Controller']);
    expect(ready()).toEqual([
      'The Name Server boot success. serializeType=JSON, address 0.0.0.0:9876',
      'The ControllerManager boot success. serializeType=JSON',
    ]);
  });

  it('runs only a name server by default', () => {
    expect(serversIn(compose('listenPort = 9999').components)).toEqual(['NameServer']);
    expect(compose('listenPort = 9999').ready()[0]).toContain(':9999');
  });

  it('warns about controller keys without enableControllerInNamesrv', () => {
    const warn = jest.fn();
    const map = parseProperties(GUIDE.replace('enableControllerInNamesrv = true', ''));
    program.compose(nodeHost({ ...silentLog, warn }), { map, source: 'test', machine: anyMachine });
    expect(warn.mock.calls).toEqual([[{}, expect.stringContaining('enableControllerInNamesrv=true')]]);
  });

  it('accepts TLS keys together with access control keys', () => {
    expect(serversIn(compose(`${GUIDE}tls.enable = true\ntls.server.mode = enforcing`).components)).toHaveLength(2);
  });

  it('rejects a half-configured controller before anything runs', () => {
    expect(() => compose(GUIDE.replace('SelfId = n0', 'SelfId = n9'))).toThrow(/n9/);
  });

  it('shows the keys of its controller with its own (319)', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'mqnamesrv-'));
    const host = nodeHost(silentLog);
    const [port, peer] = await freePorts(2);
    const text = `listenPort=${port}\nbindAddress=127.0.0.1\nenableControllerInNamesrv=true\ncontrollerDLegerSelfId=n0
      controllerDLegerPeers=n0-127.0.0.1:${peer}\ncontrollerStorePath=${directory}\nkvConfigPath=${directory}/kv.json`;
    const { components } = program.compose(host, { map: parseProperties(text), source: 'test', machine: anyMachine });
    const stop = await startAll(components);
    const client = new RemotingClient(host);
    const { body } = await client.invoke(`127.0.0.1:${port}`, { code: 319 }, 30_000);
    await Promise.all([client.stop(), stop()]);
    rmSync(directory, { recursive: true });
    const shown = parseProperties(String(body));
    expect(shown.get('controllerDLegerSelfId')).toBe('n0');
    expect(shown.get('enableElectUncleanMaster')).toBe('false');
    expect(shown.get('listenPort')).toBe(String(port));
  });

  it('persists runtime configuration changes across a restart (318)', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'mqnamesrv-'));
    const file = join(directory, 'namesrv.conf');
    writeFileSync(file, `# ours\nlistenPort=0\nbindAddress=127.0.0.1\nkvConfigPath=${directory}/kv.json\n`);
    const host = nodeHost(silentLog);
    const client = new RemotingClient(host);
    const run = async (code: number, body?: string): Promise<string> => {
      const map = loadConfigFile(host.files, file);
      const { components } = program.compose(host, { map, source: file, file, machine: anyMachine });
      const stop = await startAll(components);
      const port = components.map((part) => (part as { port?: number }).port).find((one) => one !== undefined);
      const request = { code, ...(body === undefined ? {} : { body: Buffer.from(body) }) };
      const response = await client.invoke(`127.0.0.1:${port}`, request, 30_000);
      await stop();
      return String(response.body ?? response.remark);
    };
    expect(await run(318, 'supportActingMaster=true\nscanNotActiveBrokerInterval=4000')).toBe(
      'in effect after a restart: scanNotActiveBrokerInterval',
    );
    expect(await run(319)).toMatch(/^scanNotActiveBrokerInterval=4000$[^]*^supportActingMaster=true$/m);
    expect(readFileSync(file, 'utf8')).toMatch(/^# ours\n/);
    await client.stop();
    rmSync(directory, { recursive: true });
  });
});
