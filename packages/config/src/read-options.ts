import { hasChosenAddress, withDefaultAddress } from '@batonmq/host/internals';
import { ConfigError } from './config-error';
import type { KeySpec } from './key-spec';
import { anyMachine, type Defaults } from './machine-defaults';
import { nearestKey } from './nearest-key';
import { defaultOf, mergedKeys, readValue, type ValuesOfAll } from './read-config';
import type { AnySchema } from './schema';

/** Values for some keys of a configuration. A key that is absent or `undefined` has its default. */
export type Options<T> = { readonly [K in keyof T]?: T[K] | undefined };

/**
 * Completes the options that a program passes to a server with their defaults, and checks them like the values in a
 * file. An unknown key is only a warning in a file, which several servers may share. Here it is an error, because a
 * program that passes `authenticationEnabled` to a server that does not read it would otherwise run unprotected.
 *
 * @param source names the options in errors, such as `the options of NameServer`
 * @returns a new object with a value for every key of `schemas`
 * @throws ConfigError CONFIG_INVALID for an unknown key, CONFIG_BAD_VALUE for an invalid value
 * @example const config = readOptions([namesrvConfig], { orderMessageEnable: true }, 'the options', host.machine);
 */
export function readOptions<const S extends readonly AnySchema[]>(
  schemas: S,
  given: Options<ValuesOfAll<S>>,
  source: string,
  machine: Defaults = anyMachine,
): ValuesOfAll<S> {
  const known = mergedKeys(schemas);
  const values: Record<string, unknown> = {};
  for (const [key, spec] of known) values[key] = defaultOf(spec, machine);
  for (const [key, value] of Object.entries(given)) {
    if (value === undefined || value === values[key]) continue;
    const spec = known.get(key);
    if (spec === undefined) throw unknownKeyError(key, known, source);
    values[key] = readValue(key, spec, String(value), source).value;
  }
  return (hasChosenAddress(given) ? values : withDefaultAddress(values)) as ValuesOfAll<S>;
}

function unknownKeyError(key: string, known: ReadonlyMap<string, KeySpec<unknown>>, source: string): ConfigError {
  const nearest = nearestKey(key, known.keys());
  return new ConfigError('CONFIG_INVALID', `unknown key ${key} in ${source}`, {
    key,
    hint: nearest === undefined ? 'remove it, or pass it to the component that reads it' : `did you mean ${nearest}?`,
  });
}
