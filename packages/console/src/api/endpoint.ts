import { codeOf } from '@batonmq/host';
import * as v from 'valibot';
import { ConsoleError } from '../errors';
import { refusal } from '../refusals';
import type { Workspace } from '../workspace/workspace';

/** A query or an action. The UI derives its request and response types from these, so `Output` must be plain JSON. */
export interface Endpoint<Input, Output> {
  readonly schema: v.GenericSchema<Input, unknown>;
  /**
   * @param signal aborted when the browser has closed the request
   * @throws ConsoleError BAD_REQUEST if the input does not match the schema
   */
  run(workspace: Workspace, input: unknown, signal?: AbortSignal): Promise<Output>;
}

export function endpoint<Schema extends v.GenericSchema, Output>(
  schema: Schema,
  handle: (workspace: Workspace, input: v.InferOutput<Schema>, signal?: AbortSignal) => Promise<Output>,
): Endpoint<v.InferInput<Schema>, Output> {
  return { schema, run: async (workspace, input, signal) => handle(workspace, parseInput(schema, input), signal) };
}

/** The error names the field but not its value, which may be a password. */
export function parseInput<Schema extends v.GenericSchema>(schema: Schema, input: unknown): v.InferOutput<Schema> {
  const result = v.safeParse(schema, input, { message: ({ expected, type }) => `expected ${expected ?? type}` });
  if (result.success) return result.output;
  const [issue] = result.issues;
  throw new ConsoleError('BAD_REQUEST', `${v.getDotPath(issue) ?? 'input'}: ${issue.message}`);
}

/** For what concerns the whole cluster. A team's request would only add denials to the audit logs. */
export function clusterEndpoint<Schema extends v.GenericSchema, Output>(
  schema: Schema,
  handle: (workspace: Workspace, input: v.InferOutput<Schema>) => Promise<Output>,
): Endpoint<v.InferInput<Schema>, Output> {
  return endpoint(schema, (workspace, input) =>
    workspace.seesCluster ? handle(workspace, input) : Promise.reject(refusal('operators-only', {})),
  );
}

/** The fields of an edit that the user has changed. @throws ConsoleError BAD_REQUEST if there is none */
export function changesOf<T extends object>(fields: T): { [Key in keyof T]?: Exclude<T[Key], undefined> } {
  const given = Object.entries(fields).filter(([, value]) => value !== undefined);
  if (given.length === 0) throw refusal('nothing-changed', {});
  return Object.fromEntries(given) as ReturnType<typeof changesOf<T>>;
}

export const noInput = v.strictObject({});
export const text = v.pipe(v.string(), v.nonEmpty(), v.maxLength(1024));
/** A search term, which may have been copied with the space around it. */
export const pasted = v.pipe(v.string(), v.trim(), v.nonEmpty(), v.maxLength(1024));
/** Of a topic or a consumer group. Only brokers create names with `+` (pop retry topics) or `.` (their own name). */
export const name = v.pipe(v.string(), v.regex(/^[%|\w+.-]{1,255}$/, 'expected letters, digits and _ - % |'));
export const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));

/** @throws ConsoleError BAD_REQUEST */
export function checkPeriod({
  beginMs = 0,
  endMs = Infinity,
}: Partial<Record<'beginMs' | 'endMs', number | undefined>>): void {
  if (beginMs > endMs) throw refusal('reversed-period', {});
}

/** A user who names a destination has mistyped it, and should not be advised to let sends create topics. */
export async function routeOf({ admin }: Workspace, topic: string): ReturnType<Workspace['admin']['topics']['route']> {
  try {
    return await admin.topics.route(topic);
  } catch (error) {
    throw codeOf(error) === 'NO_ROUTE' ? refusal('no-topic', { name: topic }, error) : error;
  }
}
