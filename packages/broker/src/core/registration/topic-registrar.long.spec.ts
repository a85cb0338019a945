import { nodeHost, silentLog } from '@batonmq/host';
import { sameVersion, toVersion, type DataVersion } from '@batonmq/message';
import { NO_TOPICS, TOPICS_SINCE, TOPICS_UP_TO } from '@batonmq/protocol';
import { RequestCode, type ExtFields, type RemotingCommand } from '@batonmq/remoting';
import { memoryTables } from '../../../test/memory-tables';
import { MetadataTable } from '../metadata/metadata-table';
import { topicConfig } from '../topics/topic-config';
import { TopicTable } from '../topics/topic-table';
import { RegisteredTopics } from './registered-topics';
import { TopicRegistrar, type NameServerChannel } from './topic-registrar';

const host = nodeHost(silentLog);

interface Row {
  readonly perm: number;
}

/** A fake name server that records one group's topics and registrations. */
abstract class NameServer implements NameServerChannel {
  readonly topics = new Map<string, Row>();
  rows = 0;
  requests = 0;

  register(header: ExtFields, body: Buffer): Promise<RemotingCommand> {
    this.requests += 1;
    const { topicConfigSerializeWrapper: wrapper } = JSON.parse(body.toString()) as {
      topicConfigSerializeWrapper: { dataVersion: unknown; topicConfigTable: Record<string, Row | null> };
    };
    const rows = Object.entries(wrapper.topicConfigTable);
    this.rows += rows.length;
    return Promise.resolve({ extFields: this.take(header, rows, toVersion(wrapper.dataVersion)) } as RemotingCommand);
  }

  invoke(code: number, header: ExtFields, body: Buffer): Promise<RemotingCommand> {
    this.requests += 1;
    return Promise.resolve({ code: 0, extFields: this.handle(code, header, body) } as RemotingCommand);
  }

  protected abstract take(header: ExtFields, rows: [string, Row | null][], version: DataVersion): ExtFields;
  protected abstract handle(code: number, header: ExtFields, body: Buffer): ExtFields;
}

class BatonNameServer extends NameServer {
  private at = NO_TOPICS;

  protected take(header: ExtFields, rows: [string, Row | null][]): ExtFields {
    const { [TOPICS_SINCE]: since, [TOPICS_UP_TO]: upTo } = header;
    if (since === NO_TOPICS || since === this.at) {
      for (const [name, row] of rows) if (row !== null) this.topics.set(name, row);
      this.at = String(upTo ?? '');
    }
    return { [TOPICS_UP_TO]: this.at };
  }

  protected handle(): ExtFields {
    return { [TOPICS_UP_TO]: this.at };
  }
}

/** As in namesrv.md 4.2, existing topics are updated only if the data version changes. */
class JavaNameServer extends NameServer {
  private version: DataVersion | undefined;
  singles = 0;

  protected take(_header: ExtFields, rows: [string, Row | null][], version: DataVersion): ExtFields {
    const isNew = this.version === undefined || !sameVersion(this.version, version);
    for (const [name, row] of rows) if (row !== null && (isNew || !this.topics.has(name))) this.topics.set(name, row);
    this.version = version;
    return {};
  }

  protected handle(code: number, { topic }: ExtFields, body: Buffer): ExtFields {
    if (code !== RequestCode.REGISTER_TOPIC_IN_NAMESRV) return { changed: 'true' };
    const { queueDatas } = JSON.parse(body.toString()) as { queueDatas: [Row] };
    this.topics.set(topic as string, queueDatas[0]);
    this.singles += 1;
    return {};
  }
}

const options = { brokerName: 'b', brokerPermission: 6 };

/** A broker with many topics. */
function broker(
  count: number,
  isMaster = true,
): { table: TopicTable; to: (channel: NameServerChannel) => TopicRegistrar } {
  const table = new TopicTable(memoryTables(), []);
  table.load();
  for (let index = 0; index < count; index += 1) table.put(topicConfig(`topic-${index}`, 4, 6));
  const role = { isMaster };
  return {
    table,
    to: (channel) => new TopicRegistrar(new RegisteredTopics(host.timers, table, role, options), channel),
  };
}

/**
 * Registers until no pages remain.
 * @returns the number of topics sent
 */
async function register(registrar: TopicRegistrar, server: NameServer, onlyTopics = true): Promise<number> {
  const before = server.rows;
  for (let left = 1000; (await registrar.register(onlyTopics)).more;) {
    left -= 1;
    if (left === 0) throw new Error('no end');
  }
  return server.rows - before;
}

const permissions = (server: NameServer): Record<string, number> =>
  Object.fromEntries([...server.topics].map(([name, { perm }]) => [name, perm]));
const wanted = (table: TopicTable): Record<string, number> =>
  Object.fromEntries([...table.all()].map(({ topicName, perm }) => [topicName, perm & options.brokerPermission]));

describe('registration with a BatonMQ name server', () => {
  it('sends all topics once in pages, then deltas', async () => {
    const { table, to } = broker(2500);
    const server = new BatonNameServer();
    const registrar = to(server);
    expect(await register(registrar, server)).toBe(2500);
    expect(permissions(server)).toEqual(wanted(table));
    table.put(topicConfig('one-more', 4, 4));
    expect([await register(registrar, server), await register(registrar, server, false)]).toEqual([1, 0]);
    expect(permissions(server)).toEqual(wanted(table));
  });

  it('sends changes that leave the digest as it was', async () => {
    const digest = jest.spyOn(MetadataTable.prototype, 'digest', 'get').mockReturnValue('same');
    try {
      const { table, to } = broker(1);
      const server = new BatonNameServer();
      const registrar = to(server);
      await register(registrar, server);
      table.put(topicConfig('one-more', 4, 6));
      expect(await register(registrar, server)).toBe(1);
    } finally {
      digest.mockRestore();
    }
  });

  it('costs the same at 10 topics and at 20,000', async () => {
    const costs = [10, 20_000].map(async (count) => {
      const { table, to } = broker(count);
      const server = new BatonNameServer();
      const registrar = to(server);
      await register(registrar, server);
      table.put(topicConfig('one-more', 4, 6));
      return register(registrar, server);
    });
    expect(await Promise.all(costs)).toEqual([1, 1]);
  });

  it('sends only the fields of a route', async () => {
    const { table, to } = broker(0);
    table.put({ ...topicConfig('T', 4, 6), topicFilterType: 'x'.repeat(1000), attributes: { note: 'x' } });
    const server = new BatonNameServer();
    await register(to(server), server);
    expect(server.topics.get('T')).toEqual({ readQueueNums: 4, writeQueueNums: 4, perm: 6, topicSysFlag: 0 });
  });

  it("resumes from the previous master's state after a failover", async () => {
    const former = broker(2500);
    const next = broker(0);
    const server = new BatonNameServer();
    await register(former.to(server), server);
    // The new master was fully synced as a slave.
    for (const topic of [...former.table.all()].reverse()) next.table.put(topic);
    next.table.enterEpoch(2);
    next.table.put(topicConfig('new-master', 4, 6));
    expect(await register(next.to(server), server)).toBe(1);
    expect(permissions(server)).toEqual(wanted(next.table));
  });

  it('sends topics from a slave only if no master has registered', async () => {
    const master = broker(2500);
    const slave = broker(2400, false);
    const server = new BatonNameServer();
    await register(master.to(server), server);
    expect(await register(slave.to(server), server)).toBe(0);
    const fresh = new BatonNameServer();
    await register(slave.to(fresh), fresh);
    expect(permissions(fresh)).toEqual(wanted(slave.table));
  });

  it('sends all topics after a permission change or a name server restart', async () => {
    const { table, to } = broker(10);
    const server = new BatonNameServer();
    const registrar = to(server);
    await register(registrar, server);
    options.brokerPermission = 4;
    try {
      expect(await register(registrar, server)).toBe(10);
      expect(permissions(server)).toEqual(wanted(table));
    } finally {
      options.brokerPermission = 6;
    }
    const fresh = new BatonNameServer();
    expect(await register(to(fresh), fresh)).toBe(10);
  });
});

describe('registration with a Java name server', () => {
  it('sends new topics individually and all topics periodically', async () => {
    const { table, to } = broker(2500);
    const server = new JavaNameServer();
    const registrar = to(server);
    expect(await register(registrar, server)).toBe(2500);
    table.put(topicConfig('one-more', 4, 4));
    expect([await register(registrar, server), server.singles]).toEqual([0, 1]);
    expect(permissions(server)).toEqual(wanted(table));
    expect(await register(registrar, server, false)).toBe(2501);
  });

  it('splits a table that exceeds a frame so that every part is applied', async () => {
    const { table, to } = broker(0);
    const attributes = { note: 'x'.repeat(400_000) };
    const names = Array.from({ length: 40 }, (_, index) => `topic-${index}`);
    for (const name of names) table.put({ ...topicConfig(name, 4, 6), attributes });
    const server = new JavaNameServer();
    const registrar = to(server);
    await register(registrar, server, false);
    expect(server.requests).toBe(3);
    for (const name of names) table.put({ ...topicConfig(name, 4, 4), attributes });
    await register(registrar, server, false);
    expect(permissions(server)).toEqual(wanted(table));
    // The version is unchanged, so permissions revoked by an operator stay revoked.
    for (const name of names) server.topics.set(name, { perm: 0 });
    await register(registrar, server, false);
    expect(new Set(Object.values(permissions(server)))).toEqual(new Set([0]));
  });
});
