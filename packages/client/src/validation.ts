import { groupNameProblem, topicNameProblem, liteTopicProblem } from '@batonmq/message';
import * as v from 'valibot';
import { ClientError } from './errors';

const name = (problemOf: (text: string) => string | undefined) =>
  v.pipe(
    v.string(),
    v.check(
      (text) => problemOf(text) === undefined,
      ({ input }) => problemOf(input) ?? '',
    ),
  );

export const topicName = name(topicNameProblem);
export const groupName = name(groupNameProblem);
export const liteTopicName = name(liteTopicProblem);
export const anything = v.unknown();
export const durationMs = v.pipe(v.number(), v.minValue(0));
export const positiveMs = v.pipe(v.number(), v.minValue(1));
export const count = v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(2 ** 31 - 1));
export const abortSignal = v.object({ aborted: v.boolean(), addEventListener: v.function() });
export const standardSchema = v.custom(
  (value) => typeof Object(value)['~standard']?.validate === 'function',
  'expected a Standard Schema, such as one of zod or valibot, or json()',
);

/** An object with optional and required keys, and no others. */
export function optionsOf(optional: v.ObjectEntries, required: v.ObjectEntries = {}): v.GenericSchema {
  const entries = { ...v.partial(v.object(optional)).entries, ...required };
  return v.strictObject(entries, ({ expected, received }) => {
    if (expected === 'never') return `unknown option; expected one of ${Object.keys(entries).join(', ')}`;
    return expected === 'Object' ? `expected an object, found ${received}` : 'required, but missing';
  });
}

/** @throws ClientError BAD_OPTION with the path of the first invalid value */
export function validate(what: string, schema: v.GenericSchema, value: unknown): void {
  const [issue] = v.safeParse(schema, value, { abortEarly: true }).issues ?? [];
  if (issue === undefined) return;
  const path = v.getDotPath(issue);
  throw new ClientError('BAD_OPTION', `invalid ${what}${path === null ? '' : `.${path}`}: ${issue.message}`);
}
