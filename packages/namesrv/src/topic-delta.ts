import { NO_TOPICS } from '@batonmq/protocol';
import type { Steps } from '@batonmq/host/internals';
import type { BrokerGroup } from './broker-group';
import type { TopicDelta, TopicTableRegistration } from './registration';
import { inSteps, type TopicTable } from './topic-table';

/**
 * Applies a topic delta or the next chunk of a full registration. A delta with the wrong base version is ignored; the
 * response carries the current version, from which the broker resumes.
 * @param deletes also remove the routes of topics that the broker deleted
 */
export function* applyDelta(
  table: TopicTable,
  group: BrokerGroup,
  { topics, gone, mappings, version }: TopicTableRegistration,
  { since, upTo, more }: TopicDelta,
  deletes: boolean,
): Steps<void> {
  if (since === NO_TOPICS) group.named = new Set();
  else if (since !== group.topicsVersion) return;
  const { named } = group;
  const mappingOf = new Map(mappings.map((mapping) => [mapping.topic, mapping]));
  yield* inSteps(topics, (topic) => {
    // The group may have been removed between steps.
    if (group.isGone) return;
    table.put(group, topic, version);
    table.setMapping(group, topic.topic, mappingOf.get(topic.topic));
    named?.add(topic.topic);
  });
  yield* inSteps(gone, (topic) => table.left(group, topic, deletes));
  if (named !== undefined && !more) {
    yield* inSteps(group.topics.keys(), (topic) => {
      if (!named.has(topic)) table.left(group, topic, deletes);
    });
    group.named = undefined;
  }
  group.topicsVersion = upTo;
}
