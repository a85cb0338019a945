import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { nodeHost, silentLog } from '@batonmq/host';
import { LiveConfig } from './live-config';
import { readOptions } from './read-options';
import { brokerConfig, remotingServerConfig } from './schemas';

const directory = mkdtempSync(`${tmpdir()}/listeners-`);
afterAll(() => rmSync(directory, { recursive: true }));

const real = nodeHost(silentLog);
const host = { ...real, machine: { ...real.machine, networks: () => ['192.0.2.7/24', '2001:db8::7/64'] } };
const PROM = 'metricsExporterType=PROM\n';

function update(text: string, bindAddress = '0.0.0.0'): Promise<unknown> {
  const file = `${directory}/broker.conf`;
  writeFileSync(file, 'operatorPort=9870\n');
  const schemas = [brokerConfig, remotingServerConfig] as const;
  const values = readOptions(schemas, { listenPort: 10911, bindAddress }, 'test');
  return new LiveConfig(host, { schemas, values, file, blackList: [] }).update(text);
}

it.each([
  [`${PROM}metricsPromExporterPort=10912`, 'taken by the HA port'],
  [`${PROM}metricsPromExporterPort=10909`, 'taken by the fast port'],
  ['listenPort=9870', 'operatorPort 9870 is taken'],
  ['bindAddress=192.0.2.8', 'bindAddress is 192.0.2.8, which is no address'],
  ['haBindAddress=2001:db8::8', 'haBindAddress is'],
  [`${PROM}metricsPromExporterHost=192.0.2.8`, 'metricsPromExporterHost is'],
])('refuses the update %j', (text, message) => expect(update(text)).rejects.toThrow(message));

it.each([
  'bindAddress=192.0.2.7',
  'bindAddress=2001:DB8:0::7',
  'bindAddress=127.0.0.2',
  'bindAddress=::',
  'bindAddress=broker.example',
  'metricsPromExporterPort=10912',
  `${PROM}bindAddress=192.0.2.7\nmetricsPromExporterHost=127.0.0.1\nmetricsPromExporterPort=10911`,
])('accepts the update %j', (text) => expect(update(text)).resolves.toMatchObject({ unknown: [] }));

it('accepts an update of a server that listens on a floating address', async () => {
  await expect(update(PROM, '192.0.2.100')).resolves.toMatchObject({ unknown: [] });
});
