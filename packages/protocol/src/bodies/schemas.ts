/** Building blocks for body schemas. Like fastjson, they treat null as absent and accept numbers written as strings. */
import { isLargeIndex, isTooDeep, makeSparse } from '@batonmq/remoting/internals';
import * as v from 'valibot';
import { withSpellings } from './any-case';

type Schema<In, Out = In> = v.GenericSchema<In, Out>;

export const string: Schema<string> = v.string();
/**
 * An identifier that a server may use in a key. V8 hashes strings of 16,384 characters or more only by their length,
 * and takes 30 times as long to write unpaired surrogates as JSON.
 */
export const name: Schema<string> = v.pipe(
  v.string(),
  v.maxLength(2048),
  v.check((text) => !/\p{Surrogate}/u.test(text), 'expected Unicode text, found an unpaired surrogate'),
);
export const boolean: Schema<boolean> = v.union([
  v.boolean(),
  v.pipe(
    v.picklist([0, 1]),
    v.transform((bit) => bit === 1),
  ),
]) as Schema<boolean>;
export const unknown = v.optional(v.unknown());
export const number = v.union([v.number(), v.pipe(v.string(), v.decimal(), v.transform(Number))]) as Schema<number>;
export const integer: Schema<number> = v.pipe(number, v.safeInteger());

/** No Java field has such a name, and a copy of `{"1023":0,"2575":0}` takes 31 KB. */
const withoutNumericNames = v.custom<unknown>(
  (json) => typeof json !== 'object' || json === null || !Object.keys(json).some(isLargeIndex),
  'expected field names, found a number',
);

/** Undeclared members are kept, so that those of newer releases survive relaying. */
export const object = <E extends v.ObjectEntries>(entries: E) =>
  v.pipe(withoutNumericNames, v.looseObject(entries) as v.GenericSchema) as unknown as Schema<
    v.InferInput<v.ObjectSchema<E, undefined>>,
    v.InferOutput<v.ObjectSchema<E, undefined>>
  >;

/** Like {@link object}, whatever the case of the names. A permission on one of its members needs `inAnyCase`. */
export function anyCaseObject<E extends v.ObjectEntries>(entries: E): ReturnType<typeof object<E>> {
  const names = Object.keys(entries);
  const renamed = v.transform((json: unknown) => withSpellings(json, names));
  return v.pipe(withoutNumericNames, renamed, v.looseObject(entries) as v.GenericSchema) as never;
}

/** A Java enum, by its name in any case or by its ordinal. An unknown value is kept as text. */
export const javaEnum = (names: readonly string[]) =>
  v.pipe(
    v.union([v.string(), v.number()]),
    v.transform((value) => {
      const text = String(value);
      return names.find((one, ordinal) => text === String(ordinal) || text.toUpperCase() === one) ?? text;
    }),
  ) as Schema<string>;

/** Undefined if absent. */
export const maybe = <In, Out>(schema: Schema<In, Out>) =>
  v.optional(
    v.pipe(
      v.nullable(schema),
      v.transform((value) => value ?? undefined),
    ) as Schema<In, Out>,
  );

/** `absent` if absent. */
export const or = <In, Out>(schema: Schema<In, Out>, absent: NoInfer<In> & {}) =>
  v.nullish(schema, absent as never) as unknown as v.OptionalSchema<Schema<In, Out>, () => In & {}>;

/** `absent` if absent or invalid. */
export const lenient = <T>(schema: Schema<T>, absent: NoInfer<T> & {}) =>
  or<T, T>(v.fallback(schema, absent as never), absent);

/** Empty if absent. */
export const list = <In, Out>(item: Schema<In, Out>) => or<In[], Out[]>(v.array(item), []);

const isObject = (json: unknown): boolean => typeof json === 'object' && json !== null && !Array.isArray(json);

const entriesOf = (key: v.GenericSchema, value: v.GenericSchema) =>
  v.pipe(
    v.custom<object>(isObject, 'expected an object'),
    v.transform((json) => Object.entries(json).filter(([, item]) => item !== null)),
    v.transform((entries) => new Map<unknown, unknown>(entries)),
    v.map(key, value),
  );

/** Like `Object.fromEntries`, which allocates a slot for every number below a numeric key. */
function tableOf(map: Map<unknown, unknown>): unknown {
  const rows = {};
  for (const [key, value] of map as ReadonlyMap<string, unknown>) {
    if (isLargeIndex(key)) makeSparse(rows);
    Object.defineProperty(rows, key, { value, enumerable: true, writable: true, configurable: true });
  }
  return rows;
}

/** An object with arbitrary keys; empty if absent. `v.record` would drop a topic named `constructor`. */
export const table = <In, Out>(value: Schema<In, Out>) =>
  or(
    v.pipe(entriesOf(string, value), v.transform(tableOf)) as unknown as Schema<
      Record<string, In>,
      Record<string, Out>
    >,
    {},
  );

const jsonKey = v.pipe(
  string,
  v.check((text) => !isTooDeep(text), 'nested too deeply'),
  v.parseJson(),
);

/** A map whose keys are JSON objects, as fastjson writes it; empty if absent. */
export const objectMap = <Key, In, Out>(key: v.GenericSchema<unknown, Key>, value: Schema<In, Out>) =>
  or(
    entriesOf(v.pipe(jsonKey, key as v.GenericSchema), value) as unknown as Schema<
      ReadonlyMap<Key, In>,
      ReadonlyMap<Key, Out>
    >,
    {} as never,
  );

/** Like {@link table}, but its rows are not validated: 100,000 of them would block the event loop. */
export const largeTable = <Row>() => or(v.custom(isObject, 'expected an object') as Schema<Record<string, Row>>, {});
