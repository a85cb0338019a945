import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, connect, type AddressInfo, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from 'batonmq';
import { within } from '../../harness/deadline';
import { TestProcess } from '../../harness/test-process';

type Program = 'mqnamesrv' | 'mqcontroller' | 'mqbroker';

const LIMIT_MS = 20_000;

describe('bad input produces a one-line error', () => {
  let directory = '';
  let taken: Server;
  let takenPort = 0;
  const running: TestProcess[] = [];

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'batonmq-bad-'));
    taken = createServer().listen(0, '127.0.0.1');
    await new Promise((resolve) => taken.once('listening', resolve));
    takenPort = (taken.address() as AddressInfo).port;
  });
  afterAll(async () => {
    await Promise.all(running.map((one) => one.kill()));
    taken.close();
    rmSync(directory, { recursive: true, force: true });
  });

  const start = (program: Program, args: readonly string[]): TestProcess => {
    const one = TestProcess.ours(program, args, { env: { ...process.env, BATONMQ_LOG_LEVEL: 'warn' } });
    running.push(one);
    return one;
  };
  const file = (name: string, lines: readonly string[]): string => {
    const path = join(directory, name);
    writeFileSync(path, `${lines.join('\n')}\n`);
    return path;
  };
  const broker = (name: string, port: number, more: readonly string[] = []): string =>
    file(`${name}.conf`, [
      'brokerName=broker-a',
      `listenPort=${port}`,
      'bindAddress=127.0.0.1',
      'brokerIP1=127.0.0.1',
      'namesrvAddr=127.0.0.1:1',
      `storePathRootDir=${join(directory, name)}`,
      ...more,
    ]);
  const controller = (name: string, peers: string, self: string): string =>
    file(name, [
      'controllerDLegerGroup=g',
      `controllerDLegerPeers=${peers}`,
      `controllerDLegerSelfId=${self}`,
      `controllerStorePath=${join(directory, name)}.d`,
    ]);

  const rejected: [string, () => [Program, readonly string[]], RegExp][] = [
    [
      'a missing file',
      () => ['mqnamesrv', ['-c', join(directory, 'nowhere.conf')]],
      /mqnamesrv: configuration file .*nowhere\.conf does not exist .*check the path/,
    ],
    [
      'a directory instead of a file',
      () => ['mqbroker', ['-c', directory]],
      /mqbroker: configuration file .* cannot be read: it is a directory/,
    ],
    ['a file that is not text', () => ['mqbroker', ['-c', file('zero.conf', ['a\0b'])]], /is not text/],
    ['an invalid number', () => ['mqbroker', ['-c', file('number.conf', ['listenPort=ten'])]], /listenPort.*ten/],
    ['an unknown flag', () => ['mqnamesrv', ['--nonsense']], /unknown option '--nonsense'/],
    [
      'a peer list without the self id',
      () => ['mqcontroller', ['-c', controller('self.conf', 'n0-127.0.0.1:9877;n1-127.0.0.1:9878', 'n7')]],
      /controllerDLegerSelfId.*n7/,
    ],
    [
      'an invalid peer address',
      () => ['mqcontroller', ['-c', controller('peer.conf', 'n0-127.0.0.1', 'n0')]],
      /controllerDLegerPeers.*"127\.0\.0\.1" of n0 is not an address/,
    ],
    ['no peers at all', () => ['mqcontroller', ['--property', 'controllerDLegerSelfId=n0']], /controllerDLegerPeers/],
    [
      'controller mode without controllers',
      () => ['mqbroker', ['-c', broker('alone', 30911, ['enableControllerMode=true'])]],
      /controllerAddr is missing/,
    ],
    [
      'a name server port in use',
      () => ['mqnamesrv', ['-c', file('port.conf', [`listenPort=${takenPort}`, 'bindAddress=127.0.0.1'])]],
      /cannot listen on 127\.0\.0\.1:\d+: the port is already in use/,
    ],
    [
      'a broker port in use',
      () => ['mqbroker', ['-c', broker('port', takenPort)]],
      /cannot listen on 127\.0\.0\.1:\d+: the port is already in use/,
    ],
  ];

  it.each(rejected)('%s', async (_what, command, expected) => {
    const one = start(...command());
    const code = await within(LIMIT_MS, 'the program ends', one.closed);
    expect(one.output).toMatch(expected);
    expect(code).toBeGreaterThan(0);
    const complaints = one.output
      .split('\n')
      .filter((line) => line !== '' && !line.startsWith('load config properties file OK'));
    expect(complaints).toHaveLength(1);
  });

  it('no configuration at all: the error, after the advice to pass -c', async () => {
    const one = start('mqcontroller', []);
    expect(await within(LIMIT_MS, 'the program ends', one.closed)).toBe(1);
    expect(one.output).toMatch(/^mqcontroller: .*pass a file with -c.*\nmqcontroller: controllerDLegerPeers .*\n$/);
  });

  it('an unknown key: a warning with the nearest known one, and a start', async () => {
    const [port] = (await freePorts(1)) as [number];
    const one = start('mqnamesrv', [
      '-c',
      file('typo.conf', [`listenPort=${port}`, 'bindAddress=127.0.0.1', 'enableControlerInNamesrv=false']),
    ]);
    await one.prints('The Name Server boot success');
    expect(one.output).toMatch(/enableControlerInNamesrv.*enableControllerInNamesrv/);
  });

  it('a store directory locked by another process', async () => {
    const [first, second] = (await freePorts(2, [-2, 0, 1])) as [number, number];
    const holder = start('mqbroker', ['-c', broker('locked', first)]);
    await holder.prints('boot success');
    const conf = file('locked-2.conf', [
      'brokerName=broker-b',
      `listenPort=${second}`,
      'bindAddress=127.0.0.1',
      'brokerIP1=127.0.0.1',
      'namesrvAddr=127.0.0.1:1',
      `storePathRootDir=${join(directory, 'locked')}`,
    ]);
    const one = start('mqbroker', ['-c', conf]);
    expect(await within(LIMIT_MS, 'the program ends', one.closed)).toBeGreaterThan(0);
    expect(one.output).toMatch(/locked/);
  });

  it('unreachable controllers: the broker stays up, retries and logs the reason', async () => {
    const [port, unusedPort] = (await freePorts(2, [-2, 0, 1])) as [number, number];
    const one = start('mqbroker', [
      '-c',
      broker('unreachable', port, ['enableControllerMode=true', `controllerAddr=127.0.0.1:${unusedPort}`]),
    ]);
    await one.prints('boot success');
    await one.prints('controller request failed; retrying');
    expect(one.output).toContain(`127.0.0.1:${unusedPort}`);
  });

  it('a garbage frame closes its own connection only', async () => {
    const [port] = (await freePorts(1)) as [number];
    const one = start('mqnamesrv', ['-c', file('garbage.conf', [`listenPort=${port}`, 'bindAddress=127.0.0.1'])]);
    await one.prints('boot success');
    const bystander = connect(port, '127.0.0.1');
    await new Promise((resolve) => bystander.once('connect', resolve));
    const vandal = connect(port, '127.0.0.1');
    vandal.on('error', () => {});
    vandal.write('GET / HTTP/1.1\r\n\r\n');
    await within(
      LIMIT_MS,
      'the connection with the garbage is closed',
      new Promise((resolve) => vandal.once('close', resolve)),
    );
    const header = JSON.stringify({ code: 206, opaque: 7, flag: 0, language: 'OTHER', version: 479 });
    const frame = Buffer.alloc(8 + header.length);
    frame.writeUInt32BE(4 + header.length, 0);
    frame.writeUInt32BE(header.length, 4);
    frame.write(header, 8);
    bystander.write(frame);
    const response = await within(
      LIMIT_MS,
      'the other connection gets a response',
      new Promise<Buffer>((resolve) => bystander.once('data', resolve)),
    );
    expect(response.toString()).toContain('"opaque":7');
    bystander.destroy();
  });
});
