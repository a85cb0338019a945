import fs, { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { launch } from '@batonmq/launcher';
import { program } from './program';

const home = mkdtempSync(join(tmpdir(), 'proxy-sources-'));
mkdirSync(join(home, 'conf'));
process.env['ROCKETMQ_HOME'] = home;
afterAll(() => rmSync(home, { recursive: true }));

function write(name: string, text: string): string {
  writeFileSync(join(home, 'conf', name), text);
  return join(home, 'conf', name);
}

async function printed(...flags: string[]): Promise<string> {
  const spies = [process.stdout, process.stderr].map((stream) => jest.spyOn(stream, 'write').mockReturnValue(true));
  let failure = '';
  const { writeSync } = fs;
  jest.spyOn(fs, 'writeSync').mockImplementation((descriptor, data, ...rest) => {
    if (descriptor !== 2) return writeSync(descriptor, data, ...rest);
    failure += String(data);
    return Buffer.byteLength(data);
  });
  const code = await launch(program, ['node', 'mqproxy', '-p', ...flags]);
  const text = spies.flatMap((spy) => spy.mock.calls).join('');
  jest.restoreAllMocks();
  return `${text}${failure}exit ${code}`;
}

it.each([
  '\ufeff{"authenticationEnabled":true}',
  '/* a */ // b\n{authenticationEnabled:true, "grpcServerPort":null,}',
  "{'Authentication_enabled':'true'}",
])('reads %j from the default file, and from any other .json file', async (text) => {
  write('rmq-proxy.json', text);
  expect(await printed()).toContain('\nauthenticationEnabled=true');
  write('rmq-proxy.json', '{}');
  expect(await printed('-pc', write('proxy.json', text))).toContain('\nauthenticationEnabled=true');
});

it.each([{ enableACL: true }, { authorizationProvider: 'com.example.Ldap' }, { 'tls.server.crlFile.location': 'x' }])(
  'does not ignore the security setting %j',
  async (keys) => {
    write('rmq-proxy.json', JSON.stringify(keys));
    expect(await printed()).toMatch(/exit 1$/);
  },
);

it.each([{ namesrvAddr: 'rmqnamesrv' }, { namesrvAddr: 'a:1,b:2' }, { remotingAccessAddr: 'mq.example:8080' }])(
  'rejects the malformed address %j',
  async (keys) => {
    write('rmq-proxy.json', JSON.stringify(keys));
    expect(await printed()).toMatch(/expected .*exit 1$/s);
  },
);

it('with -p, rejects a broker configuration that would not start', async () => {
  write('rmq-proxy.json', '{}');
  expect(await printed('-pm', 'local', '-bc', write('b.conf', 'enableDLegerCommitLog=true'))).toMatch(
    /enableDLegerCommitLog is not supported.*exit 1$/s,
  );
});

it('runs a broker in local mode', async () => {
  write('rmq-proxy.json', '{"nameSrvAddr":"a:1"}');
  expect(await printed('-pm', 'local', '-bc', write('b.conf', 'brokerName=b'))).toMatch(
    /brokerName=b\n.*enableProxy=true.*namesrvAddr=a:1.*proxyConfigPath=[^\n]+rmq-proxy.json/s,
  );
});
