import { readFlags } from './read-flags';

const read = (...flags: string[]) => readFlags('mqbroker', 'A broker', ['node', 'mqbroker', ...flags]);

describe('readFlags', () => {
  const silenced = [
    jest.spyOn(process.stdout, 'write').mockReturnValue(true),
    jest.spyOn(process.stderr, 'write').mockReturnValue(true),
  ];
  afterAll(() => silenced.forEach((spy) => spy.mockRestore()));

  it.each([
    [[], {}],
    [['-c', 'b.conf'], { configFile: 'b.conf' }],
    [['--configFile', 'b.conf', '--namesrvAddr', 'a:1;b:2'], { configFile: 'b.conf', namesrvAddr: 'a:1;b:2' }],
    [['-n', 'a:1'], { namesrvAddr: 'a:1' }],
    [['-n', 'a:1', '-n', 'a:1'], { namesrvAddr: 'a:1' }],
    [['start'], { strayArguments: ['start'] }],
    [['-p'], { printConfigItem: true }],
    [['-m'], { printImportantConfig: true }],
    [['--property', 'a=b=c', '--property', 'd='], { keys: new Map(Object.entries({ a: 'b=c', d: '' })) }],
  ])('%j is read as %j', (flags, expected) => {
    expect(read(...flags)).toEqual({ kind: 'run', flags: expected });
  });

  it.each([
    [['-h'], 0],
    [['-x'], 1],
    [['-c'], 1],
    [['-c', 'secure.conf', '-c', 'other.conf'], 1],
    [['-n', 'a:1', '-n', 'b:1'], 1],
    [['--version'], 0],
    [['--property', 'listenPort'], 1],
  ])('%j ends the program with %i', (flags, code) => {
    expect(read(...flags)).toEqual({ kind: 'exit', code });
  });

  it("reads a program's own flags as keys, also in RocketMQ's spelling", () => {
    const own = {
      flags: [
        { flag: '--proxyMode <mode>', description: 'mode', key: 'proxyMode' },
        { flag: '--enable-proxy', description: 'proxy', key: 'enableProxy' },
        { flag: '--no-supervisor', description: 'alone', key: 'keepAddress' },
      ],
      aliases: { '-pm': '--proxyMode', '-pc': '--configFile' },
    };
    const argv = ['node', 'mqproxy', '-pm', 'local', '-pc', 'p.json', '--enable-proxy'];
    const keys = new Map([
      ['proxyMode', 'local'],
      ['enableProxy', 'true'],
    ]);
    expect(readFlags('mqproxy', 'A proxy', argv, own)).toEqual({ kind: 'run', flags: { configFile: 'p.json', keys } });
  });
});
