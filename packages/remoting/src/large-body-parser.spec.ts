import { nodeHost, silentLog } from '@batonmq/host';
import { silentLimits } from '@batonmq/host/internals';
import { heapBytes } from '../test/heap-bytes';
import { clientMemoryOf } from './client-memory';
import { RemotingClient, RemotingServer, RequestCode, readJson, type RemotingCommand, type Response } from './index';
import { MAX_SYNC_JSON_BYTES, preparsedBytes, preparseJson } from './json';
import { memberNames } from './json-reader';
import { LargeBodyParser } from './large-body-parser';
import { retainedBytes } from './retained-bytes';
import { contentBytesOf } from './relay';
import type { RequestType } from './request-type';

const host = nodeHost(silentLog);
const large = (text: string): Buffer => Buffer.from(text.repeat(Math.ceil((2 * 1024 * 1024) / text.length)));

/** Returns the number of steps and the value that a handler would get. */
function readAhead(body: Buffer): { scheduler: number; value: unknown } {
  let scheduler = 1;
  for (const steps = preparseJson(body, 250_000); steps.next().done !== true; scheduler += 1);
  try {
    return { scheduler, value: readJson(body) };
  } catch (error) {
    return { scheduler, value: (error as { code: string }).code };
  }
}

describe('large JSON bodies', () => {
  it.each([
    ['a list without an end', '1,', 50],
    ['white space', ' ', 50],
    ['comments', '/**/', 50],
    ['members without an end', '"a":"b",', 15],
    ['keys that are objects', '{"a":1}:1,', 10],
  ])('%s: rejected after many short steps, not one long one', (_name, text, scheduler) => {
    const found = readAhead(Buffer.concat([Buffer.from(text.includes(':') ? '{' : '['), large(text)]));
    expect(found.value).toBe('BODY_MALFORMED');
    expect(found.scheduler).toBeGreaterThan(scheduler);
  });

  it('parse to the same value as with readJson, for any characters', () => {
    const value = { a: Array.from({ length: 100_000 }, (_, at) => `äöü €uro ${at}`), b: [{ c: null }] };
    const { a, b } = { ...value };
    expect(readAhead(Buffer.from(JSON.stringify(value))).value).toEqual({ a, b });
    const shared = `{"x":{"y":1},"fill":"${'z'.repeat(MAX_SYNC_JSON_BYTES)}","again":{"$ref":"$.x"}}`;
    expect(readAhead(Buffer.from(shared)).value).toMatchObject({ again: { y: 1 } });
  });

  it('are charged with their parsed form while a request keeps them', () => {
    const body = Buffer.from(JSON.stringify(Array(10_000).fill([[[[]]]])));
    readAhead(body);
    expect(retainedBytes({ body })).toBeGreaterThan(50 * body.length);
    expect(contentBytesOf({ body, extFields: {} } as RemotingCommand)).toBeGreaterThan(50 * body.length);
  });

  it.each([
    ['integer keys', `[${Array(10_000).fill('{1023:0}')}]`],
    ['an error at the end', `[${Array(1900).fill('['.repeat(100) + ']'.repeat(100))}`],
  ])('with %s keep no more memory than they are charged', (_name, text) => {
    const body = Buffer.from(text);
    const before = heapBytes();
    readAhead(body);
    expect(heapBytes() - before).toBeLessThan(retainedBytes(body) + (8 << 20));
  });

  it('must be objects or arrays: a long string is rejected without parsing', () => {
    expect(() => readJson(large('"a\\n"'))).toThrow(expect.objectContaining({ code: 'BODY_MALFORMED' }));
  });

  it('record the keys of a large object while parsing', () => {
    const names = Array.from({ length: 20_000 }, (_, at) => `name ${at}`);
    const { value } = readAhead(Buffer.from(JSON.stringify(Object.fromEntries(names.map((name) => [name, 1])))));
    const keys = jest.spyOn(Object, 'keys');
    expect(memberNames(value as object)).toEqual(names);
    expect(keys).not.toHaveBeenCalledWith(value);
    keys.mockRestore();
  });

  describe('at a server', () => {
    const server = new RemotingServer(host, { host: '127.0.0.1', port: 0 });
    const clients = [new RemotingClient(host), new RemotingClient(host)] as const;
    const invoke = async (client: RemotingClient, code: number, body?: Buffer): Promise<Response> =>
      client.invoke(`127.0.0.1:${server.port}`, { code, ...(body === undefined ? {} : { body }) }, 60_000);

    beforeAll(async () => {
      const count = ({ body }: RemotingCommand): Response => ({
        code: 0,
        remark: String((readJson(body as Buffer) as unknown[]).length),
      });
      server.router.declare([
        { code: RequestCode.REGISTER_BROKER, body: { maxMembers: 250_000 } },
        { code: RequestCode.BATCH_ACK_MESSAGE, body: { maxMembers: 1000 } },
        { code: RequestCode.SEND_MESSAGE_V2, body: { opaque: true } },
      ] as RequestType[]);
      server.handle(RequestCode.REGISTER_BROKER, count);
      server.handle(RequestCode.BATCH_ACK_MESSAGE, count);
      server.handle(RequestCode.SEND_MESSAGE_V2, ({ body }) => ({ code: 0, remark: String(body?.length) }));
      server.handle(RequestCode.GET_BROKER_CONFIG, () => ({ code: 0 }));
      await server.start();
    });
    afterAll(async () => {
      await Promise.all(clients.map((client) => client.stop()));
      await server.stop();
    });

    it('other requests are served while one is parsed', async () => {
      const body = Buffer.from(`[${'[1],'.repeat(200_000)}0]`);
      let isRead = false;
      const response = invoke(clients[0], RequestCode.REGISTER_BROKER, body).finally(() => {
        isRead = true;
      });
      let respondedMeanwhile = 0;
      while (!isRead) {
        await invoke(clients[1], RequestCode.GET_BROKER_CONFIG);
        respondedMeanwhile += 1;
      }
      expect(await response).toMatchObject({ code: 0, remark: '200001' });
      expect(respondedMeanwhile).toBeGreaterThan(10);
    });

    it('an array with too many members is rejected', async () => {
      const body = Buffer.from(JSON.stringify(Array.from({ length: 1001 }, () => 'x'.repeat(100))));
      await expect(invoke(clients[0], RequestCode.BATCH_ACK_MESSAGE, body)).resolves.toMatchObject({
        code: 1,
        remark: expect.stringContaining('more than 1000 members'),
      });
      expect(await invoke(clients[0], RequestCode.REGISTER_BROKER, body)).toMatchObject({ code: 0, remark: '1001' });
    });

    it('a message body that looks like JSON is not parsed', async () => {
      const body = Buffer.from(`{${' '.repeat(1_000_000)}`);
      expect(await invoke(clients[0], RequestCode.SEND_MESSAGE_V2, body)).toMatchObject({ remark: '1000001' });
    });
  });

  it("are parsed for as long as their user's turn lasts, not one step per tick", async () => {
    const run = jest.fn(
      (_owner: unknown, task: () => boolean | void) =>
        void setImmediate(() => {
          while (task() === true);
        }),
    );
    const after = jest.fn((ms: number, task: () => void) => host.timers.after(ms, task));
    const bodies = new LargeBodyParser({
      ...host,
      timers: { ...host.timers, after },
      network: { hasAccessControl: true, timeShares: { run } } as never,
    });
    const requests = [1, 2].map(() => ({ body: Buffer.from(`[${' '.repeat(1 << 20)}]`) }) as RemotingCommand);
    await Promise.all(requests.map(async (request) => bodies.read(request, () => true, undefined, 'brokers')));
    expect(run.mock.calls.map(([owner]) => owner)).toEqual(['brokers', 'brokers']);
    expect(after).not.toHaveBeenCalled();
    for (const { body } of requests) expect(preparsedBytes(body as Buffer)).toBeGreaterThan(0);
  });

  describe('with 32 MiB for parsed bodies', () => {
    const nested = (count: number) =>
      ({ flag: 0, body: Buffer.from(`[${Array(count).fill('['.repeat(20) + ']'.repeat(20))}]`) }) as RemotingCommand;
    const create = () => {
      const limits = silentLimits(0);
      const usedBytes = (): number => limits.usage().reduce((sum, part) => sum + part.usedBytes, 0);
      return { parser: new LargeBodyParser({ ...host, limits }), usedBytes };
    };

    it('a body that outgrows it is rejected, and its memory is returned', async () => {
      const { parser, usedBytes } = create();
      await expect(parser.read(nested(9000), () => true)).rejects.toThrow('[LIMIT memory.parsed]');
      expect(usedBytes()).toBe(0);
    });

    it('a body is charged until it is answered, and the next one waits for the room', async () => {
      const { parser, usedBytes } = create();
      const reads = [nested(5000), nested(5000)].map(async (request) => {
        await parser.read(request, () => true);
        expect(usedBytes()).toBeGreaterThan(16 << 20);
        request.onResponse?.({ code: 0 });
      });
      await Promise.all(reads);
      expect(usedBytes()).toBe(0);
    });
  });

  it('a registration of 100,000 topics fits into a name server of 512 MiB', () => {
    const settings = { attributes: {}, order: false, perm: 6, readQueueNums: 8, topicFilterType: 'SINGLE_TAG' };
    const names = Array.from({ length: 5000 }, (_, at) => `topic-${10_000 + at}`);
    const topics = names.map((topicName) => [
      topicName,
      { ...settings, topicName, topicSysFlag: 0, writeQueueNums: 8 },
    ]);
    const bytes = Math.max(...preparseJson(Buffer.from(JSON.stringify(Object.fromEntries(topics))), 250_000));
    expect(20 * bytes).toBeLessThan((7 / 8) * silentLimits(256 << 20).bytesOf('memory.parsed'));
  });

  it('returns SYSTEM_BUSY when a user has queued too many bytes, but not to others', () => {
    const limits = silentLimits(0);
    const bodies = new LargeBodyParser({
      timers: { after: () => () => {} },
      network: { hasAccessControl: true, timeShares: { run() {} } },
      limits,
    } as never);
    const request = { code: RequestCode.HEART_BEAT, body: large('[1],') } as RemotingCommand;
    clientMemoryOf({ limits }).requests.capacity = 2.2 * (request.body as Buffer).length;
    const read = (user?: string) => bodies.read(request, () => true, undefined, user);
    expect(read('hostile')).toBeInstanceOf(Promise);
    expect(() => read('hostile')).toThrow(expect.objectContaining({ responseCode: 2 }));
    expect(read('honest')).toBeInstanceOf(Promise);
    expect(() => Array.from({ length: 100 }, () => read())).toThrow('[LIMIT memory.anonymous]');
  });
});
