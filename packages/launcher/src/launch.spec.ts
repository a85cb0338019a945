import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { relative } from 'node:path';
import { monitoringConfig, networkConfig, int, readConfig, schema, text } from '@batonmq/config';
import { BatonError } from '@batonmq/host';
import { launch, type Program } from './launch';
import { DescriptorWriter } from './log/descriptor-writer';
import { SUPERVISED_PORTS } from './supervisor/supervised';

const keys = schema('greeter', {
  greeting: text('hello', { doc: 'what it says' }),
  times: int(1, { doc: 'how often', min: 1 }),
  password: text('unsaid', { doc: 'what it never says', secret: true }),
});

/** Relative, because the path of the clone may need quotes. */
const EXISTING_FILE = relative('.', __filename);

describe('launch', () => {
  const directory = mkdtempSync(`${tmpdir()}/launcher-spec-`);
  const file = `${directory}/greeter.conf`;
  const steps: string[] = [];
  let out = '';
  let err = '';

  const program: Program = {
    name: 'greeter',
    description: 'Says something',
    schemas: [keys],
    important: ['times'],
    compose: (_host, { map, source, machine }) => {
      const { values } = readConfig(keys, map, source, machine);
      const part = (name: string, fails: boolean) => ({
        start: async () => {
          steps.push(`start ${name}`);
          if (fails) throw new BatonError('PORT_TAKEN', 'the port is taken');
        },
        stop: async () => {
          steps.push(`stop ${name}`);
          // Kubernetes sends a second SIGTERM after that of the preStop hook.
          process.emit('SIGTERM', 'SIGTERM');
        },
      });
      return {
        components: [part('first', false), part('second', values.greeting === 'fail')],
        ready: () => [`ready: ${values.greeting}`],
      };
    },
  };
  const run = (config: string, ...flags: string[]): Promise<number> => {
    writeFileSync(file, config);
    return launch(program, ['node', 'greeter', '-c', file, ...flags]);
  };

  beforeAll(() => {
    // Do not write to Jest's IPC channel.
    Object.defineProperty(process, 'channel', { value: undefined, configurable: true });
    Object.defineProperty(process, 'send', { value: undefined, configurable: true });
    jest.spyOn(process.stdout, 'write').mockImplementation((chunk) => {
      out += String(chunk);
      if (String(chunk).startsWith('ready')) process.emit('SIGTERM', 'SIGTERM');
      return true;
    });
    jest.spyOn(DescriptorWriter.prototype, 'write').mockImplementation((line) => {
      err += line;
    });
    jest.spyOn(process.stderr, 'write').mockImplementation((chunk) => {
      err += String(chunk);
      return true;
    });
  });
  beforeEach(() => {
    steps.length = 0;
    out = '';
    err = '';
  });
  const env = { ...process.env, BATONMQ_LOG_LEVEL: 'silent' };
  beforeEach(() => {
    process.env = { ...env };
  });
  afterAll(() => {
    jest.restoreAllMocks();
    rmSync(directory, { recursive: true });
  });

  it('starts the components, reports ready and stops them in reverse on a signal', async () => {
    expect(await run('greeting=good day\n')).toBe(0);
    expect(out).toContain('ready: good day\n');
    expect(steps).toEqual(['start first', 'start second', 'stop second', 'stop first']);
    expect(err).toBe('');
  });

  it('names the configuration file once, not again in a supervised child', async () => {
    await run('', '-m');
    process.env[SUPERVISED_PORTS] = '';
    Object.defineProperty(process, 'send', { value: () => true });
    const listen = jest.spyOn(process, 'on').mockReturnThis();
    const code = await run('', '-m');
    listen.mockRestore();
    Object.defineProperty(process, 'send', { value: undefined });
    expect(code).toBe(0);
    expect(out.match(/^load config.*/gm)).toEqual([`load config properties file OK, ${file}`]);
  });

  it('loads persisted runtime changes without -c', async () => {
    writeFileSync(file, 'greeting=as stored\n');
    expect(await launch({ ...program, storedAt: () => file }, ['node', 'greeter'])).toBe(0);
    expect(out).toContain('ready: as stored\n');
    out = '';
    expect(await launch({ ...program, storedAt: () => `${directory}/not yet` }, ['node', 'greeter'])).toBe(0);
    expect(out).toContain('ready: hello\n');
  });

  it('says to pass -c if nothing configures the server, and starts on its defaults', async () => {
    expect(await launch(program, ['node', 'greeter'])).toBe(0);
    expect(err).toBe('greeter: there is no configuration; pass a file with -c <file>\n');
    expect(out).toContain('ready: hello\n');
  });

  it('does not ask for a file if it has an empty one, or the command line has the keys', async () => {
    expect(await run('')).toBe(0);
    expect(await launch(program, ['node', 'greeter', '--property', 'times=2'])).toBe(0);
    expect(err).toBe('');
  });

  it('exits with 1 and one error line if a component fails to start', async () => {
    expect(await run('greeting=fail\n')).toBe(1);
    expect(err).toBe('greeter: the port is taken [PORT_TAKEN]\n');
    expect(steps.slice(0, 2)).toEqual(['start first', 'start second']);
    expect(steps).toContain('stop first');
    expect(out).not.toContain('ready');
  });

  it('exits with 1 and one error line for an invalid configuration', async () => {
    expect(await run('times=often\n')).toBe(1);
    expect(err).toMatch(/^greeter: .*times.*\[CONFIG_BAD_VALUE\]\n$/s);
    expect(await launch(program, ['node', 'greeter', '-c', `${directory}/none.conf`])).toBe(1);
    expect(err).toMatch(/\[CONFIG_NOT_FOUND\]\n$/);
    expect(steps).toEqual([]);
  });

  it('leaves the reason for a failed start to the writer that waits for a full pipe at exit', async () => {
    await run('greeting=fail\n');
    expect(DescriptorWriter.prototype.write).toHaveBeenLastCalledWith(expect.stringContaining('PORT_TAKEN'), true);
  });

  it('fails to start with a misspelled security key', async () => {
    expect(await run('tls.server.mod=enforcing\n')).toBe(1);
    expect(err).toMatch(/^greeter: .*did you mean tls.server.mode.*\[CONFIG_INVALID\]\n$/);
    expect(steps).toEqual([]);
  });

  it('applies -D options, and logs to a file under user.home', async () => {
    Object.assign(process.env, {
      JAVA_OPT: `-Xmx1g -Duser.home="${directory}"`,
      JAVA_OPT_EXT: '-Dtls.server.mode=enforcing',
      BATONMQ_LOG_OUTPUT: 'file',
      BATONMQ_LOG_LEVEL: 'info',
    });
    const compose = jest.fn(program.compose);
    expect(await launch({ ...program, compose }, ['node', 'greeter'])).toBe(0);
    const [host, { map, machine }] = compose.mock.calls[0]!;
    expect([host.machine.homeDir, machine.homeDir, map.get('tls.server.mode')]).toEqual([
      directory,
      directory,
      'enforcing',
    ]);
    expect(readFileSync(`${directory}/logs/rocketmqlogs/greeter.log`, 'utf8')).toMatch(
      /-Xmx1g.*"version".*ready: hello.*"stopped"/s,
    );
  });

  it.each([
    ['-Dtls.server.mode=permissive', 'tls.server.mode=enforcing', /different values in JAVA_OPT and/],
    ['-Dtls.server.need.client.auth=required', '', /in JAVA_OPT.*write tls.server.need.client.auth=require\)/],
    ['', 'times=2 # twice', /write times=2\)/],
    [`-Dtls.client.keyPath="${file}"`, 'tls.enable=true', /client certificate and key .* cannot be used/],
  ])('fails to start with JAVA_OPT="%s" and "%s"', async (options, config, message) => {
    process.env['JAVA_OPT'] = options;
    expect(await run(config)).toBe(1);
    expect(err).toMatch(message);
  });

  it('ignores a stray argument with a warning, unless it is a security setting', async () => {
    expect(await run('', 'greeting=stray')).toBe(0);
    expect(out).toContain('ready: hello');
    expect(err).toMatch(/greeting=\.\.\. is ignored/);
    expect(await run('', 'tls.server.mode=enforcing')).toBe(1);
  });

  it.each([
    [['greeter.conf'], 'greeter -c greeter.conf'],
    [['-n', 'a:1;b:2', 'conf/a.properties'], "greeter -n 'a:1;b:2' -c 'conf/a.properties'"],
    [['start', 'a.json', '--property', 'password=secret'], "greeter start -c a.json --property 'password=...'"],
    [['my conf/a.conf'], "greeter -c 'my conf/a.conf'"],
    [['$HOME.conf'], "greeter -c '$HOME.conf'"],
    [['my $(id).conf'], "greeter -c 'my $(id).conf'"],
    [[EXISTING_FILE], `greeter -c '${EXISTING_FILE}'`],
  ])('does not start on defaults with %j, and prints the right command', async (words, command) => {
    expect(await launch(program, ['node', 'greeter', ...words])).toBe(1);
    expect(err).toContain(`needs -c; run: ${command}\n`);
  });

  it.each([[['-n', 'x:9876', 'autoCreateTopicEnable=true']], [['start']], [['path=a.conf']], [['.']]])(
    'accepts the stray arguments of %j, as RocketMQ does',
    async (words) => {
      expect(await launch(program, ['node', 'greeter', '-m', ...words])).toBe(0);
      expect(err).toMatch(/is ignored/);
    },
  );

  it.each(['verify', 'Verify'])('does not start if the subcommand %s follows the options', async (word) => {
    const verify = jest.fn(async () => 0);
    const withSubcommand = { ...program, subcommands: new Map([['verify', verify]]) };
    expect(await launch(withSubcommand, ['node', 'greeter', '--property', 'times=2', word])).toBe(1);
    expect(err).toMatch(/^greeter: verify must be the first argument.*; run: greeter verify <options>\n$/);
    expect(steps).toEqual([]);
    expect(verify).not.toHaveBeenCalled();
  });

  it('warns about unknown keys', async () => {
    await run('greetin=hi\n');
    expect(err).toMatch(/^greeter: .*greetin.*greeting/);
  });

  it.each([
    ['-p', ['greeting=hi', 'times=1']],
    ['-m', ['times=1']],
  ])('with %s prints keys without secrets, and starts nothing', async (flag, lines) => {
    expect(await run('greeting=hi\npassword=secret\n', flag)).toBe(0);
    const printed = out.split('\n').filter((line) => line.includes('='));
    const isShared = (line: string): boolean =>
      (line.split('=')[0] as string).trim() in { ...networkConfig.keys, ...monitoringConfig.keys };
    expect(printed.filter((line) => !isShared(line)).map((line) => line.replace(/\s*=\s*/, '='))).toEqual(lines);
    // Keys common to all programs.
    expect(printed.some(isShared)).toBe(flag === '-p');
    expect(steps).toEqual([]);
  });

  it('stops the components on a signal during startup', async () => {
    const part = (name: string, start: () => void) => ({
      start: async () => {
        steps.push(`start ${name}`);
        start();
        await new Promise((resolve) => setImmediate(resolve));
      },
      stop: async () => void steps.push(`stop ${name}`),
    });
    const components = [part('first', () => {}), part('second', () => process.emit('SIGTERM', 'SIGTERM'))];
    const slow: Program = { ...program, compose: () => ({ components, ready: () => ['never said'] }) };
    expect(await launch(slow, ['node', 'greeter'])).toBe(0);
    expect(steps).toEqual(['start first', 'start second', 'stop second', 'stop first']);
    expect(out).not.toContain('never said');
  });
});
