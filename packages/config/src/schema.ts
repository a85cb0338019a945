import { type KeySpec } from './key-spec';

/** One key definition for each property of `T`. */
export type KeySpecs<T> = { readonly [K in keyof T]: KeySpec<T[K]> };

/** The keys of one component. `T` is the type of the parsed values. */
export interface ConfigSchema<T, Name extends string = string> {
  readonly name: Name;
  readonly keys: KeySpecs<T>;
}

/** A schema whose keys are not known statically. */
export interface AnySchema {
  readonly name: string;
  readonly keys: Readonly<Record<string, KeySpec<unknown>>>;
}

/** The type of a schema's parsed values. */
export type ValuesOf<S extends AnySchema> = {
  readonly [K in keyof S['keys']]: S['keys'][K] extends KeySpec<infer T> ? T : never;
};

/**
 * Defines a schema. The value types are inferred from the keys.
 * @example
 * const auditConfig = schema('audit', { auditIntervalMs: int(1000, { min: 1, unit: 'ms', doc: 'audit interval' }) });
 */
export function schema<T, Name extends string>(name: Name, keys: KeySpecs<T>): ConfigSchema<T, Name> {
  return { name, keys };
}

/** Creates a named schema from a subset of another schema's keys. */
export function part<T, Name extends string, const K extends keyof T & string>(
  whole: ConfigSchema<T>,
  name: Name,
  keys: readonly K[],
): ConfigSchema<Pick<T, K>, Name> {
  return {
    name,
    keys: Object.fromEntries(keys.map((key) => [key, whole.keys[key]])) as unknown as KeySpecs<Pick<T, K>>,
  };
}

/** The keys whose updates take effect without a restart. */
export function liveKeys({ keys }: Pick<AnySchema, 'keys'>): string[] {
  return Object.keys(keys).filter((key) => keys[key]?.live === true);
}
