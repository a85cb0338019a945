import { startCluster, type LiveCluster } from '@batonmq/testing';
import { mqadmin } from './command-line';
import { virtual } from './virtual-machine';

jest.mock('@batonmq/host', () => ({
  ...jest.requireActual<object>('@batonmq/host'),
  nodeHost: () => virtual.host,
  freePorts: async (count: number) => virtual.freePorts(count),
}));

let mq: LiveCluster;

const run = (line: string) => mqadmin(...line.split(' '), '-n', mq.nameServers);
const doctor = (options: string) => run(`doctor --grace-period 0 ${options}`);

describe('doctor, with a disabled consumer group that has a backlog', () => {
  beforeAll(
    virtual.run(async () => {
      mq = await startCluster({ brokers: 1 });
      await mq.createTopic('orders', 1);
      await run('updateSubGroup -c DefaultCluster -g nightly');
      await run('resetOffsetByTime -g nightly -t orders -s now');
      await run('sendMessage -t orders -p book');
      await run('updateSubGroup -c DefaultCluster -g nightly -s false');
    }),
  );
  afterAll(virtual.run(() => mq.stop()));

  it.each([
    ['--fail-on dead-letters', 0],
    ['--fail-on group-disabled,dead-letters', 1],
    ['--fail-on group-disabled --fail-on dead-letters', 1],
    ['--fail-on disabled', 2],
  ])(
    'exits after %s with %i',
    virtual.run(async (options: string, code: number) => {
      expect(await doctor(options)).toMatchObject({ code });
    }),
  );

  it(
    'gives scripts the commands of a warning',
    virtual.run(async () => {
      const { code, out } = await doctor('--json');
      const commands = [['getConsumerConfig', '-g', 'nightly', '-n', mq.nameServers]];
      expect(code).toBe(0);
      expect(JSON.parse(out)).toContainEqual(expect.objectContaining({ kind: 'group-disabled', commands }));
    }),
  );
});
