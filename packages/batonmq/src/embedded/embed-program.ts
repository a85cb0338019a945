import { availableParallelism } from 'node:os';
import { monitoringConfig, networkConfig, readConfig } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { composeProgram, type Composition, type Program, type Properties } from '@batonmq/launcher';
import { ClusterError } from '../errors';

const SOURCE = 'the options';

const schemasOf = (program: Program) => [...program.schemas, networkConfig, monitoringConfig];

interface Keys {
  readonly defaults: object;
  /** The user's keys. */
  readonly config?: object | undefined;
  /** Keys that follow from named options; `config` may not contain them. */
  readonly derived: object;
}

/** Builds a server's components from typed configuration values. @throws as {@link strictProperties} */
export const embedProgram = (program: Program, host: Host, keys: Keys): Composition =>
  composeProgram(program, host, strictProperties(program, host, keys));

/**
 * Merges and checks a program's configuration. A configuration file is more lenient, because it may come from RocketMQ.
 * @throws ClusterError BAD_OPTION for an unknown key; ConfigError for an invalid value
 */
export function strictProperties(program: Program, host: Host, keys: Keys): Properties {
  const { defaults, config = {}, derived } = keys;
  const duplicate = Object.keys(config).find((key) => key in derived);
  if (duplicate !== undefined) {
    throw new ClusterError('BAD_OPTION', `config.${duplicate} cannot be set`, {
      hint: 'use the options directory, port, brokerName, nameServers, controllers or controller',
    });
  }
  const entries = [defaults, config, derived].flatMap((values) => Object.entries(values));
  const map = new Map(entries.filter(([, value]) => value !== undefined).map(([key, value]) => [key, String(value)]));
  const machine = { ...host.machine, cores: availableParallelism() };
  const { warnings, hints, misspelt } = readConfig(schemasOf(program), map, SOURCE, machine);
  if (misspelt !== undefined) throw misspelt;
  if (warnings.length > 0) throw new ClusterError('BAD_OPTION', warnings.join('; ').replace(/ (is|are) ignored/g, ''));
  for (const hint of hints) host.log.warn({ hint }, 'configuration key has no effect');
  return { map, source: SOURCE, machine };
}
