import { runToCompletion } from '@batonmq/host/internals';
import { readJson } from '@batonmq/remoting';
import type { Registration } from '../src/registration';
import { routeBody } from '../src/route-responses';
import { RouteTable, type MinBrokerIdChange } from '../src/route-table';
import { clusterInfo, systemTopics, topicsOfCluster, unitTopics, type UnitKind } from '../src/topic-lists';

interface RouteJson {
  brokerDatas: { brokerName: string; brokerAddrs: Record<string, string>; zoneName?: string }[];
  queueDatas: { brokerName: string; perm: number; readQueueNums: number; writeQueueNums: number }[];
  filterServerTable: Record<string, string[]>;
  topicQueueMappingByBroker?: Record<string, unknown>;
}

/** Runs script commands against a route table and returns their output. The `at` command sets the time. */
export class RouteScript {
  private nowMs = 0;
  private changed = new Set<string>();
  private notices: MinBrokerIdChange[] = [];
  private readonly table = new RouteTable({
    topicChanged: (topic) => this.changed.add(topic),
    allChanged: () => this.changed.add('*'),
    runInBackground: runToCompletion,
    minBrokerIdChanged: (change) => this.notices.push(change),
  });

  run(line: string): string {
    const words = line.trim().split(/\s+/);
    const command = words[0] as string;
    const plain = words.slice(1).filter((word) => !word.includes('='));
    const options = new Map(
      words.filter((word) => word.includes('=')).map((word) => word.split('=') as [string, string]),
    );
    this.changed.clear();
    this.notices = [];
    const response = this.handle(command, plain, options);
    const changed = [...this.changed].sort().join(' ');
    const notices = this.notices.map((notice) => {
      const offline = notice.offlineBrokerAddr === undefined ? '' : ` offline=${notice.offlineBrokerAddr}`;
      return `905 to ${notice.receivers.join(',')}: min=${notice.minBrokerId}@${notice.minBrokerAddr}${offline}`;
    });
    return [response, changed === '' ? '' : `changed: ${changed}`, ...notices].filter((part) => part !== '').join('\n');
  }

  private handle(command: string, plain: string[], options: Map<string, string>): string {
    const [first = '', second = '', third = ''] = plain;
    const caller = { connection: Number(options.get('conn') ?? 1), host: options.get('from') ?? 'home' };
    switch (command) {
      case 'at':
        this.nowMs = Number(first);
        return 'ok';
      case 'register': {
        const [brokerName = '', id] = first.split('/');
        const deleteUnnamedTopics = options.get('delete') === 'true';
        const from = registration(brokerName, Number(id), second, options);
        const result = runToCompletion(this.table.register(from, caller, this.nowMs, { deleteUnnamedTopics }));
        if (result.outcome === 'untrusted') return `not believed: ${result.why}`;
        if (result.outcome !== 'registered') return result.outcome;
        const text = result.master === undefined ? 'registered' : `registered, master=${result.master.address}`;
        return options.has('since') ? `${text}, topics at ${this.table.group(brokerName)?.topicsVersion}` : text;
      }
      case 'unregister':
        return this.table.unregister(
          { clusterName: options.get('cluster'), brokerName: first, brokerAddr: second },
          caller,
          this.nowMs,
        );
      case 'close':
        return names(this.table.connectionLost(Number(first), this.nowMs));
      case 'expire':
        return names(this.table.expire(this.nowMs));
      case 'heard': {
        const version = this.table.recordHeartbeat(options.get('cluster') ?? 'C', first, caller, this.nowMs);
        return version === undefined ? 'unknown' : `counter=${version.counter} epoch=${version.stateVersion}`;
      }
      case 'register-topic':
        this.table.registerTopic(
          first,
          plain.slice(1).map((text) => {
            const { topic, ...queue } = topicOf(text);
            return { brokerName: topic, queue };
          }),
        );
        return 'ok';
      case 'delete-topic':
        this.table.deleteTopic(first, options.get('cluster'));
        return 'ok';
      case 'wipe':
        return String(this.table.setWritable(first, false));
      case 'add-write':
        return String(this.table.setWritable(first, true));
      case 'route':
        return this.route(first, plain.includes('acting'), options.get('zone'));
      case 'topics':
        return list(first === '' ? this.table.topics.names() : topicsOfCluster(this.table, first));
      case 'unit-topics':
        return list(unitTopics(this.table, first as UnitKind));
      case 'system-topics':
        return list(systemTopics(this.table));
      case 'displaced':
        return list(this.displaced(first));
      case 'clusters':
        return clustersText(clusterInfo(this.table), this.table.brokerCount);
      default:
        throw new Error(`no command ${command} ${second} ${third}`);
    }
  }

  private displaced(brokerName: string): string[] {
    const masters = this.table.displacedMasters.list(this.nowMs)?.[brokerName] ?? [];
    return masters.map(({ address, isClaiming }) => (isClaiming ? `${address}(claiming)` : address));
  }

  private route(topic: string, actingMaster: boolean, zone: string | undefined): string {
    const body = routeBody(this.table, topic, { actingMaster, zone, orderTopicConf: undefined });
    if (body === undefined) return 'no route';
    const route = readJson(body) as RouteJson;
    const lines = route.queueDatas.map((queue) => {
      const broker = route.brokerDatas.find((data) => data.brokerName === queue.brokerName);
      const addresses = Object.entries(broker?.brokerAddrs ?? {}).map(([id, address]) => `${id}@${address}`);
      const zoneText = broker?.zoneName === undefined ? '' : ` zone=${broker.zoneName}`;
      return `${queue.brokerName}: perm=${queue.perm} queues=${queue.readQueueNums}/${queue.writeQueueNums} ${addresses.join(' ')}${zoneText}`;
    });
    for (const [address, servers] of Object.entries(route.filterServerTable)) {
      lines.push(`filters of ${address}: ${servers.join(' ')}`);
    }
    for (const [name, info] of Object.entries(route.topicQueueMappingByBroker ?? {})) {
      lines.push(`mapping of ${name}: ${JSON.stringify(info)}`);
    }
    return lines.length === 0 ? 'empty' : lines.join('\n');
  }
}

export function registration(
  brokerName: string,
  brokerId: number,
  brokerAddr: string,
  options: Map<string, string>,
): Registration {
  const acting = options.get('acting') ?? 'false';
  const filters = options.get('filters');
  const topics = (options.get('topics') ?? '').split(',').filter((text) => text !== '');
  const timeout = options.get('timeout');
  const mapping = options.get('mapping');
  return {
    clusterName: options.get('cluster') ?? 'C',
    brokerName,
    brokerAddr,
    brokerId,
    haServerAddr: `${brokerAddr}-ha`,
    heartbeatTimeoutMs: timeout === undefined ? undefined : Number(timeout),
    enableActingMaster: acting === 'absent' ? undefined : acting === 'true',
    zoneName: options.get('zone'),
    delta: options.has('since')
      ? {
          since: options.get('since') as string,
          upTo: options.get('up-to') as string,
          more: options.get('more') === 'true',
        }
      : undefined,
    table: {
      version: {
        counter: Number(options.get('counter') ?? 1),
        stateVersion: Number(options.get('epoch') ?? 0),
        timestamp: 1,
      },
      topics: topics.map(topicOf),
      gone: (options.get('gone') ?? '').split(',').filter((text) => text !== ''),
      mappings: mapping === undefined ? [] : [{ topic: mapping, brokerName, info: { bname: brokerName } }],
      filterServers: filters === undefined ? undefined : filters.split(',').filter((text) => text !== ''),
    },
  };
}

/** `name:perm:queues:flags` */
function topicOf(text: string) {
  const [topic = '', perm = '6', queues = '4', flags] = text.split(':');
  const topicSysFlag = flags === undefined ? undefined : Number(flags);
  return { topic, perm: Number(perm), readQueueNums: Number(queues), writeQueueNums: Number(queues), topicSysFlag };
}

const names = (gone: readonly { brokerId: number; address: string; group: { name: string } }[]): string =>
  gone.length === 0
    ? 'none'
    : gone.map(({ group, brokerId, address }) => `${group.name}/${brokerId}@${address}`).join(' ');

const list = (items: Iterable<string | undefined>): string =>
  [...items]
    .filter((item) => item !== undefined)
    .sort()
    .join(' ') || 'none';

function clustersText(info: unknown, brokers: number): string {
  const { brokerAddrTable, clusterAddrTable } = info as {
    brokerAddrTable: Record<string, { brokerAddrs: Record<string, string> }>;
    clusterAddrTable: Record<string, string[]>;
  };
  const lines = Object.entries(clusterAddrTable).map(([cluster, groups]) => `${cluster}: ${[...groups].join(' ')}`);
  for (const [name, { brokerAddrs }] of Object.entries(brokerAddrTable)) {
    lines.push(
      `${name}: ${Object.entries(brokerAddrs)
        .map(([id, address]) => `${id}@${address}`)
        .join(' ')}`,
    );
  }
  return `${lines.join('\n')}\n${brokers} brokers`.trim();
}
