import { RemotingError, readJson, writeJson, type BodyCodec } from '@batonmq/remoting';
import { markDecoded } from '@batonmq/remoting/internals';
import * as v from 'valibot';

/** No body; one that arrives anyway is ignored. */
export const noBody: BodyCodec<unknown> = { opaque: true, of: () => undefined, encode: () => undefined };

const EMPTY = Buffer.alloc(0);

/** Bytes such as message bodies or records; not copied. An absent body is empty. */
export const bytesBody: BodyCodec<Buffer> = { opaque: true, of: ({ body }) => body ?? EMPTY, encode: (bytes) => bytes };

/** UTF-8 text such as `key=value` lines. An absent body is empty. */
export const textBody: BodyCodec<string> = {
  opaque: true,
  of: ({ body }) => body?.toString('utf8') ?? '',
  encode: (text) => Buffer.from(text, 'utf8'),
};

/** Also matches an escaped backslash, so that a `u` after it is not taken for an escape. */
const UNICODE_ESCAPE = /\\\\|\\u([\da-f]{4})/g;

const withoutUnicodeEscapes = (text: string): string =>
  text.replace(UNICODE_ESCAPE, (all, hex?: string) => (hex ? String.fromCharCode(Number.parseInt(hex, 16)) : all));

/**
 * A server's configuration, as `key=value` lines; encoded from that text. Only `\uXXXX` is decoded, which BatonMQ
 * writes beyond ASCII. RocketMQ escapes nothing (remoting.md 20), so any other backslash may belong to a path.
 */
export const configurationBody: BodyCodec<ReadonlyMap<string, string>, string> = {
  ...textBody,
  of(command) {
    const lines = withoutUnicodeEscapes(textBody.of(command)).split(/\r?\n/);
    const entries = lines.filter((line) => /^[^#!\s].*=/.test(line));
    return new Map(
      entries.map((line) => [line.slice(0, line.indexOf('=')).trim(), line.slice(line.indexOf('=') + 1).trim()]),
    );
  },
};

/** JSON that is too large to validate in one event-loop tick; its handler validates it in steps. */
export const largeJsonBody = (maxMembers?: number): BodyCodec<Buffer> => ({ ...bytesBody, opaque: false, maxMembers });

/**
 * Lets authorization, routing and the handler share one parse. Only of the latest body: it can take 50 times its size.
 */
let parsed = new WeakMap<Buffer, unknown>();

export function jsonOf(body: Buffer | undefined): unknown {
  if (body === undefined || body.length === 0) return undefined;
  if (!parsed.has(body)) parsed = new WeakMap([[body, readJson(body)]]);
  return parsed.get(body);
}

export type DeepReadonly<T> =
  T extends ReadonlyMap<unknown, unknown> ? T : T extends object ? { readonly [K in keyof T]: DeepReadonly<T[K]> } : T;

/** The decoded type of a schema. */
export type Decoded<S extends v.GenericSchema> = DeepReadonly<v.InferOutput<S>>;

/**
 * A JSON body in fastjson's dialect, validated by a valibot schema when decoded. An absent body is read as `{}` unless
 * the schema accepts undefined.
 * @param maxMembers see {@link BodyCodec.maxMembers}
 */
export function jsonBody<S extends v.GenericSchema>(
  schema: S,
  maxMembers?: number,
): BodyCodec<Decoded<S>, DeepReadonly<v.InferInput<S>>> {
  return {
    maxMembers,
    of({ body }) {
      if (body !== undefined) markDecoded(body);
      const json = jsonOf(body) ?? (v.is(schema, undefined) ? undefined : {});
      const result = v.safeParse(schema, json, { abortEarly: true });
      if (result.success) return result.output as Decoded<S>;
      const [issue] = result.issues;
      const problem = `${v.getDotPath(issue) ?? 'the top level'}: ${issue.message}`;
      throw new RemotingError('BODY_MALFORMED', `invalid body at ${problem.slice(0, 300)}`);
    },
    encode: writeJson,
  };
}
