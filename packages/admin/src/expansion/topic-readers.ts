import type { GroupConfig } from '@batonmq/protocol';
import type { AdminApis } from '../admin-apis';
import type { BrokerLocation } from '../cluster';
import { mapLimited } from '../concurrency';
import { isBuiltInGroup } from '../groups';

/** A consumer group of a topic. */
export interface Reader {
  readonly config: GroupConfig;
  /** False if it broadcasts or reads lite topics. An offset would then show a lag that never shrinks. */
  readonly needsOffsets: boolean;
}

export interface TopicReaders {
  readonly readers: readonly Reader[];
  /** The error for each group that could not be read at any broker. */
  readonly unreadable: ReadonlyMap<string, unknown>;
  /** The errors of the brokers that could not list their groups. */
  readonly failures: readonly unknown[];
}

export type FindGroup = (address: string, group: string) => Promise<GroupConfig | undefined>;

/** Collects a topic's consumer groups from each replica group in `brokers`, at its master if it has one. */
export async function readersOf(
  { topics, groups }: AdminApis,
  findGroup: FindGroup,
  topic: string,
  brokers: readonly BrokerLocation[],
): Promise<TopicReaders> {
  const readers = new Map<string, Reader>();
  const unreadable = new Map<string, unknown>();
  const failures: unknown[] = [];

  const read = async (address: string, group: string): Promise<void> => {
    // Where the copies differ, an ordered one prevails, as in the proxy.
    if (isBuiltInGroup(group) || readers.get(group)?.config.consumeMessageOrderly) return;
    const config = await findGroup(address, group);
    // A deleted group can have left its offsets.
    if (config === undefined || (readers.has(group) && !config.consumeMessageOrderly)) return;
    const connection = await groups.connectionAt(address, group);
    const isLite = config.attributes?.['lite.bind.topic'] === topic;
    readers.set(group, { config, needsOffsets: !isLite && connection?.messageModel !== 'BROADCASTING' });
  };

  const mastersLast = brokers.toSorted((a, b) => b.brokerId - a.brokerId);
  for (const address of new Map(mastersLast.map((one) => [one.brokerName, one.address])).values()) {
    try {
      const names = await topics.groupsAt(address, topic);
      await mapLimited(names, (name) => read(address, name).catch((error: unknown) => unreadable.set(name, error)));
    } catch (error) {
      failures.push(error);
    }
  }

  for (const group of readers.keys()) unreadable.delete(group);
  return { readers: [...readers.values()], unreadable, failures };
}
