import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { anyMachine, parseProperties } from '@batonmq/config';
import { freePorts, nodeHost, silentLog, startAll } from '@batonmq/host';
import type { Program } from '@batonmq/launcher';
import { program as broker } from '@batonmq/mqbroker';
import { program as controller } from '@batonmq/mqcontroller';
import { program as nameServer } from '@batonmq/mqnamesrv';
import { RemotingClient, RequestCode } from '@batonmq/remoting';

const PORTS_OF_READMES = ['9876', '9877', '9878', '10911'];

/** The last configuration file that a README writes. */
function fileOf(project: string): string {
  const readme = readFileSync(join(__dirname, '../../../packages', project, 'README.md'), 'utf8');
  const file = readme.match(/(?<=<<EOF\n)[^]*?(?=^EOF)/gm)?.at(-1) ?? '';
  expect(file).not.toBe('');
  return file;
}

it('name server, controllers and broker start with the files of their READMEs, and the broker becomes master', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'readmes-'));
  const host = nodeHost(silentLog);
  const free = await freePorts(PORTS_OF_READMES.length, [-2, 0, 1]);
  const here = (text: string): string =>
    PORTS_OF_READMES.reduce((all, port, at) => all.replaceAll(port, String(free[at])), text);
  /** Each in a directory of its own, as on machines of their own. */
  const partsOf = ({ name, compose }: Program, more = '') => {
    const file = `${here(fileOf(name) + more)}kvConfigPath = kv.json\nbindAddress = 127.0.0.1\nbrokerIP1 = 127.0.0.1\n`;
    const map = parseProperties(file.replace(/^(\w+Path|storePathRootDir) = /gm, `$&${directory}/${name}/`));
    return compose(host, { map, source: 'README.md', machine: anyMachine }).components;
  };

  const stop = await startAll([
    ...partsOf(nameServer),
    ...partsOf(controller),
    ...partsOf(broker, 'namesrvAddr = 127.0.0.1:9876\n'),
  ]);
  const client = new RemotingClient(host);
  let clusters = '';
  while (!/"0":/.test(clusters)) {
    const { body } = await client.invoke(here('127.0.0.1:9876'), { code: RequestCode.GET_BROKER_CLUSTER_INFO }, 60_000);
    clusters = String(body);
  }
  expect(clusters).toContain('broker-a');
  await client.stop();
  await stop();
  rmSync(directory, { recursive: true });
});
