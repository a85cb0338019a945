import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEPLOYED_FILE } from '../../harness/floating-addresses';
import { withTemporaryDirectory } from '../../harness/paths';
import { mustRun, runCommand } from '../../harness/run-command';
import { missingTools } from '../../harness/tools';

/** keepalived's errors for a configuration, on the named machine. */
const complaints = (text: string, machine: string): Promise<string> =>
  withTemporaryDirectory('keepalived', async (directory) => {
    const file = join(directory, 'keepalived.conf');
    writeFileSync(file, text);
    const args = ['--config-test', '--use-file', file, '--config-id', machine];
    const withInterface = ['--net', 'sh', '-c', 'ip link add eth0 type veth && exec keepalived "$@"', 'sh'];
    const { code, stderr } = await runCommand('unshare', [...withInterface, ...args], { limitMs: 60_000 });
    // Version 2.2.7 exits with a signal even for a valid script (acassen/keepalived#2587).
    return code === 0 || code === null ? stderr : `${stderr}code ${code}`;
  });

// Not with BATONMQ_E2E_REQUIRED: containers in which CI runs may make no network namespaces.
const missing = missingTools(['keepalived', 'namespaces']);
if (missing.length > 0) {
  process.stderr.write(`e2e: "floating addresses" is left out, this machine has no ${missing.join(', no ')}\n`);
}

(missing.length > 0 ? describe.skip : describe)('floating addresses', () => {
  const deployed = readFileSync(DEPLOYED_FILE, 'utf8');

  it.each(['broker-1', 'broker-2', 'broker-3'])('the configuration is valid on %s', async (machine) => {
    expect(await complaints(deployed, machine)).toBe('');
  });

  it('a misspelled keyword is rejected', async () => {
    expect(await complaints(deployed.replace('advert_int', 'advert_ind'), 'broker-1')).toMatch(/advert_ind/);
  });

  it('another broker serves the address of a failed machine until it returns', async () => {
    const said = await mustRun(process.execPath, [join(__dirname, 'moved-address.mjs')], {
      limitMs: 240_000,
    });
    const { atHome, substitute } = JSON.parse(said) as { atHome: number; substitute: number };
    expect(substitute).toBeGreaterThan(0);
    expect(substitute).not.toBe(atHome);
  });
});
