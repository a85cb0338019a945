import type { Finding } from '@batonmq/admin';
import * as v from 'valibot';
import { text } from './endpoint';

/** What a page is about. Without any field, it is about the whole cluster. */
export const subjectInput = v.strictObject({
  group: v.optional(text),
  topic: v.optional(text),
  /** A broker's. */
  address: v.optional(text),
  /** Everything but the consumer groups. */
  servers: v.optional(v.boolean()),
});

/** Whether a finding, or one of its symptoms, belongs on the page of this subject. */
export function concerns(finding: Finding, subject: v.InferOutput<typeof subjectInput>): boolean {
  const named = (...keys: string[]): string[] =>
    [finding, ...finding.symptoms].flatMap(({ values }) =>
      keys.flatMap((key) => values[key]?.toString().split(', ') ?? []),
    );
  if (subject.group !== undefined) return named('group', 'groups').includes(subject.group);
  if (subject.topic !== undefined) return named('topic', 'topics').includes(subject.topic);
  if (subject.address !== undefined) return named('address', 'addresses', 'master').includes(subject.address);
  return subject.servers !== true || named('group').length === 0;
}
