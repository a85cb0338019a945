import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLog } from '@batonmq/host';
import { listProcesses, parseProcessTable } from './processes';
import { running } from './running';
import { onStopRequest, requestStop } from './stop-request';

it.each([
  ['node --max-old-space-size=256 /opt/mqbroker/dist/cli.js -c b.conf', true],
  ['node -r ./trace.js /usr/local/bin/mqbroker', true],
  ['node /Users/me/My Apps/mqbroker/dist/cli.js', true],
  [String.raw`"C:\Program Files\nodejs\node.exe" "C:\a b\bin\..\lib\mqbroker\dist\cli.js"`, true],
  ['node /opt/mqproxy/dist/cli.js -pm local', true],
  ['node /opt/mqproxy/dist/cli.js', false],
  ['vim /opt/bin/mqbroker', false],
  ['sh bin/mqbroker', false],
  ['node /repo/node_modules/.bin/jest packages/mqbroker', false],
])('%s is a broker: %s', (command, isBroker) => {
  expect(running('mqbroker', parseProcessTable(`  7 1 ${command}\r\n  8 7 ${command}\r\n`))).toEqual(
    isBroker ? [7] : [],
  );
});

it('skips the brokers of a container, which would restart them', () => {
  const table = parseProcessTable('7 1 node /opt/mqbrokercontainer/dist/cli.js\n8 7 node /opt/mqbroker/dist/cli.js');
  expect([running('mqbroker', table), running('mqbrokercontainer', table)]).toEqual([[], [7]]);
});

(spawnSync('ps', ['-o', 'pid=']).error ? it.skip : it)('lists processes with ps', () => {
  expect(listProcesses('darwin')).toContainEqual(expect.objectContaining({ pid: process.pid, parent: process.ppid }));
});

it('delivers a stop request through a pipe', async () => {
  const pipe = process.platform === 'win32' ? undefined : join(tmpdir(), `stop-${process.pid}`);
  const stop = jest.fn();
  const close = onStopRequest(silentLog, stop, pipe);
  await requestStop(process.pid, pipe).finally(close);
  expect(stop).toHaveBeenCalledTimes(1);
});
