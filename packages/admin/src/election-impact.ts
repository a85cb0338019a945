import type { ElectionPreview } from '@batonmq/protocol';
import type { AdminApis } from './admin-apis';
import { mapLimited } from './concurrency';

type Candidate = ElectionPreview['candidates'][number];
/** topic → messages */
type Counts = ReadonlyMap<string, number>;

/** What each candidate would lose if it were elected. */
export interface ElectionImpact extends ElectionPreview {
  /** `lostMessages` counts, by topic, what a live candidate lacks compared with the most complete live one. */
  readonly candidates: readonly (Candidate & { readonly lostMessages: Readonly<Record<string, number>> })[];
  /** Lower bound of the commit log bytes that no live replica has. */
  readonly bytesOnlyOnDeadReplicas: number;
}

export async function electionImpact(admin: AdminApis, brokerName: string): Promise<ElectionImpact> {
  const preview = await admin.controllers.previewElection(brokerName);
  const longest = preview.candidates
    .filter(({ alive }) => alive)
    .sort((a, b) => b.epoch - a.epoch || b.maxOffset - a.maxOffset)
    .at(0);
  // Queue offsets can be subtracted only if one log is a prefix of the other, as are the logs of one epoch.
  const isShort = ({ alive, epoch, maxOffset }: Candidate): boolean =>
    alive && longest !== undefined && maxOffset < longest.maxOffset && (epoch === longest.epoch || maxOffset <= 0);
  const all =
    longest !== undefined && preview.candidates.some(isShort) ? await endsAt(admin, longest.address) : undefined;
  const candidates = await Promise.all(
    preview.candidates.map(async (one) => {
      const lost = all === undefined || !isShort(one) ? [] : lacking(all, await endsAt(admin, one.address));
      return { ...one, lostMessages: Object.fromEntries(lost) };
    }),
  );
  return { ...preview, candidates, bytesOnlyOnDeadReplicas: longest?.lostBytes ?? 0 };
}

/** Messages ever stored, per topic, at one replica. */
async function endsAt(admin: AdminApis, address: string): Promise<Counts> {
  const ends = await mapLimited(await admin.topics.configs(address), async ({ topicName }) => {
    const { queues } = await admin.topics.statusAt(address, topicName);
    return [topicName, queues.reduce((sum, { maxOffset }) => sum + maxOffset, 0)] as const;
  });
  return new Map(ends);
}

const lacking = (all: Counts, own: Counts): [string, number][] =>
  [...all].flatMap(([topic, count]): [string, number][] => {
    const lost = count - (own.get(topic) ?? 0);
    return lost > 0 ? [[topic, lost]] : [];
  });
