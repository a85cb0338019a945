import { readFileSync } from 'node:fs';
import { LocalCluster } from 'batonmq';
import { eventually } from '../../harness/deadline';
import { withTemporaryDirectory } from '../../harness/paths';
import { checkErrorLogs } from '../../harness/jest/error-logs';

// The test finds the broker's process through /proc, which only Linux has.
(process.platform === 'linux' ? it : it.skip)('an error logged by a real process fails the test', async () => {
  await withTemporaryDirectory('error-logs', async (directory) => {
    const brokerProperties = { keepAddress: 'true' };
    const cluster = new LocalCluster({ directory, nameServers: 1, brokers: 1, brokerProperties });
    try {
      await cluster.start();
      checkErrorLogs();
      const { pid, logFile } = await cluster.masterNode();
      process.kill(Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8')), 'SIGKILL');
      await eventually(60_000, 'the crash is logged', () => readFileSync(logFile, 'utf8').includes('SIGKILL'));
    } finally {
      await cluster.stop();
    }
  });
  expect(checkErrorLogs).toThrow('SIGKILL');
});
