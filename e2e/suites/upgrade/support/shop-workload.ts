import { join } from 'node:path';
import { eventually } from '../../../harness/deadline';
import { E2E_ROOT } from '../../../harness/paths';
import type { TestProcess } from '../../../harness/test-process';
import type { JavaInstallation } from './java-installation';

const LIMIT_MS = 30_000;

/** What programs/node/mixed-traffic.mjs and pending-work.mjs use: the message type and groups of each topic. */
export const TOPICS = [
  { topic: 'Orders', type: 'NORMAL', groups: ['billing', 'audit'] },
  { topic: 'Steps', type: 'FIFO', groups: ['ledger'] },
  { topic: 'Strict', type: 'FIFO', groups: ['journal'] },
  { topic: 'Timers', type: 'DELAY', groups: ['reminders'] },
  { topic: 'Jobs', type: 'NORMAL', groups: ['workers', 'helpers'] },
  { topic: 'Payments', type: 'TRANSACTION', groups: ['cashiers'] },
];
const STREAMS = [
  'Orders remoting',
  'Orders grpc',
  'Steps grpc',
  'Strict grpc',
  'Strict remoting',
  'Timers timer',
  'Timers level',
  'Jobs job',
];

/** An acknowledged send has a topic, and a delivery a group. */
interface TrafficEvent {
  readonly topic?: string;
  readonly group?: string;
  readonly body: string;
}

/** The applications of the user `shop`, which run from before a migration until after it. */
export class ShopWorkload {
  private constructor(private readonly programs: readonly TestProcess[]) {}

  static async start(site: JavaInstallation): Promise<ShopWorkload> {
    const change = (command: string): Promise<string> => site.run(`mqadmin ${command} -c DefaultCluster`);
    for (const { topic, type, groups } of TOPICS) {
      await change(`updateTopic -t ${topic} -r 3 -w 3 -a +message.type=${type} -o ${topic === 'Strict'}`);
      for (const group of groups) await change(`updateSubGroup -g ${group} -r 20 -o ${type === 'FIFO'}`);
    }
    const resources = TOPICS.flatMap(({ topic, groups }) => [`Topic:${topic}`, ...groups.map((one) => `Group:${one}`)]);
    await change('createUser -u shop -p shop-secret');
    // Java brokers require Get for the first offset of a queue.
    await change(`createAcl -s User:shop -r ${resources.join()} -a Pub,Sub,Get -d Allow`);
    const start = (name: string) => site.sandbox.start(`node '${join(E2E_ROOT, 'programs/node', name)}'`);
    return new ShopWorkload(['mixed-traffic.mjs', 'pending-work.mjs'].map(start));
  }

  async everyStreamSends(): Promise<void> {
    const countOf = (stream: string): number =>
      this.events().filter(({ topic, body }) => `${topic} ${body}`.startsWith(stream)).length;
    const before = new Map(STREAMS.map((stream) => [stream, countOf(stream)]));
    await this.soon('every producer sends', () => STREAMS.filter((one) => countOf(one) < before.get(one)! + 12));
  }

  /** The consumer groups that lack an acknowledged message. */
  groupsBehind(): string[] {
    return [...new Set(this.missing(this.events()).map(({ group }) => group))];
  }

  receivedBy(group: string): Set<string> {
    return new Set(this.events().flatMap((one) => (one.group === group ? one.body : [])));
  }

  /** Waits until each group has every message that has been acknowledged so far. */
  async expectNoLoss(): Promise<void> {
    const sent = this.events();
    await this.soon('all messages are delivered', () => this.missing(sent));
  }

  private missing(sent: readonly TrafficEvent[]): { group: string; body: string }[] {
    return TOPICS.flatMap(({ topic, groups }) =>
      groups.flatMap((group) => {
        const received = this.receivedBy(group);
        return sent
          .filter((one) => one.topic === topic && !received.has(one.body))
          .map(({ body }) => ({ group, body }));
      }),
    );
  }

  private events(): TrafficEvent[] {
    const lines = this.programs.flatMap(({ stdout }) => stdout.split('\n').slice(0, -1));
    return lines.filter((line) => line.startsWith('{')).map((line) => JSON.parse(line) as TrafficEvent);
  }

  private async soon(what: string, outstanding: () => unknown[]): Promise<void> {
    const hasEnded = (): boolean => this.programs.some(({ running }) => !running);
    await eventually(LIMIT_MS, what, () => hasEnded() || outstanding().length === 0, 1000).catch(() => {});
    const left = outstanding();
    if (left.length === 0) return;
    const said = this.programs.map(({ stderr }) => stderr.slice(-1500)).join('\n');
    throw new Error(
      `${what}: ${left.length} missing, ${JSON.stringify(left.slice(0, 30))}\nthe clients last said:\n${said}`,
    );
  }
}
