import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeNetwork, silentLog, type Connection } from '@batonmq/host';
import { Mutator, fuzzEffort } from '@batonmq/simulator/internals';

/**
 * Fuzzes a real listener with mutated PROXY headers and Node.js TLS handshakes (data/openings.txt: name, hex bytes).
 * FUZZ sets the number of connections.
 */
const { inputs, seed = 1 } = fuzzEffort(process, 1000);
const AT_ONCE = 50;
const samples = readFileSync(join(__dirname, 'data/openings.txt'), 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => Buffer.from(line.slice(line.indexOf(' ') + 1), 'hex'));

jest.setTimeout(24 * 3600_000);

it('a malformed connection preamble does not affect other connections', async () => {
  const tls = { server: () => ({ mode: 'permissive', certificate: 'self-signed' }) as const, client: () => undefined };
  const network = nodeNetwork(silentLog, { tls, trustedProxies: ['127.0.0.1'] });
  const listener = await network.listen({ host: '127.0.0.1', port: 0, tls: 'host' }, (one) =>
    one.receive({ data: (bytes) => one.write(bytes), close: () => {} }),
  );
  const target = { host: '127.0.0.1', port: listener.port, timeoutMs: 600_000 };
  const others = [
    await network.connect(target),
    await network.connect({ ...target, tls: { rejectUnauthorized: false } }),
  ];
  const echoes = others.map(echoing);
  const mutator = new Mutator(seed, samples);
  const begin = async (bytes: Buffer): Promise<void> => {
    const connection = await network.connect(target);
    connection.write(bytes);
    connection.end();
    connection.destroy();
  };
  for (let left = inputs; left > 0; left -= AT_ONCE) {
    await Promise.all(Array.from({ length: AT_ONCE }, () => begin(mutator.next())));
    for (const echo of echoes) expect(await echo(`${left}`)).toBe(`${left}`);
  }
  for (const one of others) one.destroy();
  await listener.close();
});

/** Returns a function that sends text and resolves with the echo. */
function echoing(connection: Connection): (text: string) => Promise<string> {
  let heard = (_text: string): void => {};
  connection.receive({ data: (bytes) => heard(bytes.toString()), close: () => heard('closed') });
  return (text) =>
    new Promise((resolve) => {
      heard = resolve;
      connection.write(Buffer.from(text));
    });
}
