import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { anyMachine } from '@batonmq/config';
import { nodeHost, silentLog } from '@batonmq/host';
import { program } from './program';

const directory = mkdtempSync(join(tmpdir(), 'local-proxy-'));
const proxyConfigPath = join(directory, 'rmq-proxy.json');
const CLOSED = {
  authenticationEnabled: 'true',
  innerClientAuthenticationCredentials: '{"accessKey":"a","secretKey":"b"}',
};

function compose(which: typeof program, keys: Record<string, string> = {}) {
  const all = { namesrvAddr: '127.0.0.1:1', enableProxy: 'true', proxyConfigPath, ...keys };
  return which.compose(nodeHost(silentLog), { map: new Map(Object.entries(all)), source: 'test', machine: anyMachine });
}

async function startThenStop(proxy: { start(): Promise<void>; stop(): Promise<void> } | undefined): Promise<void> {
  try {
    await proxy?.start();
  } finally {
    await proxy?.stop();
  }
}

async function startAndStop(file: object, brokerKeys = {}): Promise<void> {
  writeFileSync(proxyConfigPath, JSON.stringify({ grpcServerPort: 0, ...file }));
  const proxy = compose(program, brokerKeys).components.at(-1);
  await startThenStop(proxy);
}

afterAll(() => rmSync(directory, { recursive: true }));
afterEach(() => jest.restoreAllMocks());

describe("a proxy in its broker's process", () => {
  it('fails to start with a misspelled security key', () =>
    expect(startAndStop({ authenticationEnable: true })).rejects.toThrow(/did you mean authenticationEnabled/));

  it.each([
    ['a misspelled key', { authenticationEnable: true }, /did you mean authenticationEnabled/],
    ['a missing certificate', { tlsCertPath: '/none.pem', tlsKeyPath: '/none.key' }, /certificate cannot be read/],
  ])('refuses %s before the broker starts, which would change the store', async (_, file, error) => {
    writeFileSync(proxyConfigPath, JSON.stringify(file));
    const [first] = compose(program).components;
    await expect(startThenStop(first)).rejects.toThrow(error);
  });

  it('refuses a port that is taken before the broker starts', async () => {
    const taken = await nodeHost(silentLog).network.listen({ host: '127.0.0.1', port: 0 }, () => {});
    writeFileSync(proxyConfigPath, JSON.stringify({ bindAddress: '127.0.0.1', grpcServerPort: taken.port }));
    const [first] = compose(program).components;
    try {
      await expect(startThenStop(first)).rejects.toMatchObject({ code: 'ADDRESS_IN_USE' });
    } finally {
      await taken.close();
    }
  });

  it('reads conf/rmq-proxy.json by default', async () => {
    mkdirSync(join(directory, 'conf'));
    writeFileSync(join(directory, 'conf/rmq-proxy.json'), '{"grpcServerPort":0,"authenticationEnabled":true}');
    const map = new Map(Object.entries({ namesrvAddr: '127.0.0.1:1', enableProxy: 'true' }));
    const machine = { ...anyMachine, rocketmqHome: directory };
    const proxy = program.compose(nodeHost(silentLog), { map, source: 'test', machine }).components.at(-1);
    await expect(startThenStop(proxy)).rejects.toThrow(/needs its own credentials/);
  });

  it('cannot disable the access control of the broker', () =>
    expect(startAndStop({ authenticationEnabled: false }, CLOSED)).rejects.toThrow(/on for the broker and off in/));

  it('starts if the broker has credentials but no access control', () =>
    expect(startAndStop({}, { ...CLOSED, authenticationEnabled: 'false' })).resolves.toBeUndefined());

  it('warns about ignored keys', async () => {
    const written = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
    await startAndStop({ maxMesageSize: 1, enableBatchAck: true });
    expect(written.mock.calls.join('')).toMatch(/did you mean maxMessageSize.*enableBatchAck .* has no effect/s);
  });

  it('exports all proxy metrics', async () => {
    const mqproxy = { ...program, compose: (await import('@batonmq/proxy-node')).composeProxy };
    const namesOf = (which: typeof program) => [...(compose(which).monitoring?.metrics ?? [])].map(({ name }) => name);
    expect(namesOf(program)).toEqual(expect.arrayContaining(namesOf(mqproxy)));
  });
});
