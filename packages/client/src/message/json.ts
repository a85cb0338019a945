import { textOf } from '@batonmq/host';
import type { StandardSchemaV1 } from '@standard-schema/spec';
import { ClientError } from '../errors';

/**
 * A schema that gives JSON payloads a type without validating them.
 * @example new Consumer({ nameServers, group, topic, schema: json<Order>() }, ({ value }) => bill(value));
 */
export const json = <T>(): StandardSchemaV1<T> => ({
  '~standard': { version: 1, vendor: 'batonmq', validate: (value) => ({ value: value as T }) },
});

/**
 * Parses a message's body as JSON and validates it with a Standard Schema (zod, valibot, ArkType and others).
 * @throws ClientError INVALID_PAYLOAD; `cause` holds the schema's issues or the syntax error. BAD_OPTION
 */
export async function parseValue<T>(
  message: { readonly body: Buffer },
  schema: StandardSchemaV1<unknown, T>,
): Promise<T> {
  if (!Buffer.isBuffer(message?.body) || typeof schema?.['~standard']?.validate !== 'function') {
    throw new ClientError('BAD_OPTION', 'parseValue needs a received message and a schema, such as json()');
  }
  let value: unknown;
  try {
    value = JSON.parse(message.body.toString('utf8'));
  } catch (cause) {
    throw new ClientError('INVALID_PAYLOAD', `the body is not JSON: ${textOf(cause)}`, { cause });
  }
  const result = await schema['~standard'].validate(value);
  if (result.issues === undefined) return result.value;
  const problems = result.issues.slice(0, 5).map(({ path = [], message }) => {
    const keys = path.map((step) => String(typeof step === 'object' ? step.key : step));
    return `${['value', ...keys].join('.')}: ${message}`;
  });
  throw new ClientError('INVALID_PAYLOAD', problems.join('; '), { cause: result.issues });
}

/** @throws ClientError INVALID_PAYLOAD for a cycle, a BigInt or a function */
export function encodeValue(value: unknown): Buffer {
  try {
    return Buffer.from(JSON.stringify(value), 'utf8');
  } catch (cause) {
    throw new ClientError('INVALID_PAYLOAD', `the value cannot be encoded as JSON: ${textOf(cause)}`, { cause });
  }
}
