import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { World } from '@batonmq/simulator';
import { Mutator, fuzz, fuzzEffort } from '@batonmq/simulator/internals';
import { TaskScheduler, runToCompletion } from '@batonmq/host/internals';
import { RequestRouter, decodeFrame, type Peer } from '@batonmq/remoting';
import { AwaitedMasters } from '../src/awaited-masters';
import { handleBrokerRequests } from '../src/broker-requests';
import { KvConfig } from '../src/kv-config';
import { handleOperatorRequests } from '../src/operator-requests';
import { handleQueryRequests } from '../src/query-requests';
import { readRegistrationBody } from '../src/registration-body';
import { RegistrationQueue } from '../src/registration-queue';
import { RouteCache } from '../src/route-cache';
import { RouteTable } from '../src/route-table';
import { runtimeConfig } from '../src/runtime-config';

/**
 * Feeds mutations of recorded requests to the handlers. They may fail only with typed errors, and every route must
 * remain encodable. FUZZ sets the number of inputs.
 */
const count = Number(process.env['FUZZ'] ?? 4000);
const frames = readFileSync(join(__dirname, 'data-fuzz/frames.txt'), 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => Buffer.from(line.slice(line.lastIndexOf(' ') + 1), 'hex'));

function handlers(seed: number) {
  const host = new World({ seed }).machine('namesrv').boot();
  const cache = new RouteCache();
  const table = new RouteTable({
    topicChanged: (topic) => cache.drop(topic),
    allChanged: () => cache.clear(),
    runInBackground: runToCompletion,
    minBrokerIdChanged: () => {},
  });
  const kv = new KvConfig(host.files, '/kv.json');
  const config = runtimeConfig(host, { configStorePath: '/namesrv.conf' });
  const router = new RequestRouter();
  const registrations = new RegistrationQueue(new TaskScheduler(host.timers));
  const awaited = new AwaitedMasters(host);
  const deps = { host, table, awaited, registrations, kv, cache, config, startedMs: () => 0 };
  handleBrokerRequests(router, deps);
  handleQueryRequests(router, deps);
  handleOperatorRequests(router, deps);
  return { router, table };
}

it(
  'malformed requests are served or rejected without corrupting routes',
  () => {
    const mutator = new Mutator(
      1,
      frames.map((bytes) => bytes.subarray(4)),
    );
    const responses = new Map<string, number>();
    const note = (what: string): void => void responses.set(what, (responses.get(what) ?? 0) + 1);
    let { router, table } = handlers(0);
    const fail = (bytes: Buffer, error: unknown): void => {
      const { code } = error as { code?: string };
      if (code === undefined) throw new Error(`${String(error)} for ${bytes.toString('hex')}`, { cause: error });
      note(code);
    };
    let bytes: Buffer = Buffer.alloc(0);
    const respond: Peer['respond'] = (_request, { code }) => note(`code ${code}`);
    const peer = {
      id: 1,
      remote: '10.0.0.1:1',
      closed: false,
      respond,
      fail: (_request, error) => fail(bytes, error),
    } as Peer;
    const strict = {
      ...peer,
      fail: (_request, error) => {
        throw error;
      },
    } as Peer;
    for (let at = 1; at <= count; at += 1) {
      bytes = mutator.next();
      let request;
      try {
        request = decodeFrame(Buffer.concat([Buffer.alloc(4), bytes]), 0, bytes.length + 4);
      } catch {
        note('no frame');
        continue;
      }
      router.dispatch(request, peer);
      if (at % 2000 !== 0) continue;
      for (const topic of table.topics.names()) {
        router.dispatch({ ...request, code: 105, extFields: { topic } }, strict);
      }
      ({ router, table } = handlers(at));
    }
    expect(responses.get('code 0')).toBeGreaterThan(count / 50);
  },
  24 * 3600_000,
);

// Mutations of the zlib stream fail its checksum, and so do not reach this parser.
it('the content of a compressed registration is decoded or rejected', () => {
  const int = (value: number): Buffer => Buffer.of(0, 0, 0, value);
  const piece = (text: string): Buffer[] => [int(text.length), Buffer.from(text)];
  const sample = Buffer.concat([
    ...piece('{"counter":1,"timestamp":2}'),
    int(2),
    ...piece('orders 4 4 6 SINGLE_TAG {}'),
    ...piece('bills 1 1 6 SINGLE_TAG'),
    ...piece('[]'),
    int(1),
    ...piece('{"topic":"orders","bname":"a","epoch":1,"totalQueues":2,"currIdMap":{0:0}}'),
  ]);
  const effort = fuzzEffort(process, 2000);
  const stored = { inflate: (bytes: Buffer) => bytes, deflate: (bytes: Buffer) => bytes };
  const accepted = fuzz(
    { ...effort, samples: [sample], expectedErrorCodes: ['REGISTRATION_MALFORMED', 'BODY_MALFORMED'] },
    (bytes) => void runToCompletion(readRegistrationBody(bytes, { compressed: true, version: 479, wallMs: 0 }, stored)),
  );
  expect(accepted).toBeGreaterThan(effort.inputs / 100);
});
