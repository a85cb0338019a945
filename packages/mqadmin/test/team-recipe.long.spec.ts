import { readFileSync } from 'node:fs';
import { Consumer, NonRetryableError, Producer } from '@batonmq/client';
import { startCluster } from '@batonmq/testing';
import { mqadmin } from './command-line';
import { virtual } from './virtual-machine';

jest.mock('@batonmq/host', () => ({
  ...jest.requireActual<object>('@batonmq/host'),
  nodeHost: () => virtual.host,
  freePorts: async (count: number) => virtual.freePorts(count),
}));

const GUIDE = readFileSync(`${__dirname}/../../../docs/operations/access-control.md`, 'utf8');
const RECIPE = GUIDE.match(/(?<=^mqadmin )\w+Acl .*User:team .*/gm) ?? [];
const ADMIN = '--accessKey admin --secretKey secret';
const TEAM = '--accessKey team --secretKey password';
const VIEWER = '--accessKey viewer --secretKey password';
const RESETS = [
  'resetOffsetByTime -g billing -t orders -s 0',
  'resetOffsetByTimeOld -g billing -t orders -s 0',
  'cloneGroupOffset -s billing -d billing-copy -t orders',
];
const ACCESS_CONTROL = {
  authenticationEnabled: 'true',
  authorizationEnabled: 'true',
  innerClientAuthenticationCredentials: '{"accessKey":"admin","secretKey":"secret"}',
};

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await virtual.sleep(500);
}

it(
  'a team with the documented rights discards and redrives its dead letters, and previews only the resets that it may run',
  virtual.run(async () => {
    const mq = await startCluster({
      brokers: 1,
      brokerProperties: { ...ACCESS_CONTROL, initAuthenticationUser: '{"username":"admin","password":"secret"}' },
      namesrvProperties: ACCESS_CONTROL,
    });
    const run = async (line: string): Promise<void> => {
      const { code, error } = await mqadmin(...line.split(' '), '-n', mq.nameServers);
      expect({ line, failure: code === 0 ? undefined : error }).toEqual({ line });
    };
    const options = { nameServers: mq.nameServers, credentials: { accessKey: 'team', secretKey: 'password' } };
    let attempts = 0;
    const producer = new Producer(options);
    const consumer = new Consumer({ ...options, group: 'billing', topic: 'orders' }, () => {
      attempts += 1;
      if (attempts <= 2) throw new NonRetryableError('not yet');
    });

    try {
      expect(RECIPE).toHaveLength(2);
      await run(`createUser -c DefaultCluster -u team -p password ${ADMIN}`);
      for (const line of RECIPE) await run(`${line} ${ADMIN}`);
      await virtual.sleep(30_000);
      await run(`updateTopic -c DefaultCluster -t orders ${TEAM}`);
      await run(`updateSubGroup -c DefaultCluster -g billing ${TEAM}`);
      await consumer.start();
      await producer.send({ topic: 'orders', body: 'one' });
      await until(() => attempts === 1);
      await producer.send({ topic: 'orders', body: 'two', keys: 'hopeless' });
      await until(() => attempts === 2);
      await virtual.sleep(60_000);

      await run(`listDeadLetters -g billing ${TEAM}`);
      await run(`discardDeadLetters -g billing -k hopeless ${TEAM}`);
      await run(`redriveDeadLetters -g billing ${TEAM}`);
      await until(() => attempts === 3);
      await virtual.sleep(10_000);
      expect(attempts).toBe(3);

      await consumer.stop();
      await run(`createUser -c DefaultCluster -u viewer -p password ${ADMIN}`);
      await run(
        `createAcl -c DefaultCluster -s User:viewer -r Topic:*,Group:*,Cluster:* -a Get,List -d Allow ${ADMIN}`,
      );
      await run(`updateSubGroup -c DefaultCluster -g billing-copy ${ADMIN}`);
      await virtual.sleep(30_000);
      await run(`resetOffsetByTime -g billing -t orders -s 0 --dry-run ${TEAM}`);
      for (const line of RESETS) {
        await run(`${line} --dry-run ${ADMIN}`);
        for (const mode of ['--dry-run', '--yes']) {
          const { code, error } = await mqadmin(...`${line} ${mode} ${VIEWER} -n ${mq.nameServers}`.split(' '));
          expect([line, mode, code, error]).toEqual([line, mode, 1, expect.stringContaining('no permission')]);
        }
      }
    } finally {
      await consumer.stop();
      await producer.stop();
      await mq.stop();
    }
  }),
);
