import { availableParallelism } from 'node:os';
import { monitoringConfig, networkConfig, readConfig } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import type { Composition, Program } from '@batonmq/launcher';
import { composeProgram } from '@batonmq/launcher/internals';
import { ClusterError } from '../errors';

const SOURCE = 'the options';

const schemasOf = (program: Program) => [...program.schemas, networkConfig, monitoringConfig];

/**
 * Builds a server's components from typed configuration values.
 * @param derived keys that follow from named options; the user's `config` may not contain them
 * @throws ClusterError BAD_OPTION for an unknown key; ConfigError for an invalid value
 */
export function embedProgram(
  program: Program,
  host: Host,
  keys: { defaults: object; config?: object | undefined; derived: object },
): Composition {
  const { defaults, config = {}, derived } = keys;
  const duplicate = Object.keys(config).find((key) => key in derived);
  if (duplicate !== undefined)
    throw new ClusterError('BAD_OPTION', `config.${duplicate} cannot be set`, {
      hint: 'use the options directory, port, brokerName, nameServers, controllers or controller',
    });
  const entries = [defaults, config, derived].flatMap((values) => Object.entries(values));
  const map = new Map(entries.filter(([, value]) => value !== undefined).map(([key, value]) => [key, String(value)]));
  const machine = { ...host.machine, cores: availableParallelism() };
  const { warnings, hints, misspelt } = readConfig(schemasOf(program), map, SOURCE, machine);
  if (misspelt !== undefined) throw misspelt;
  if (warnings.length > 0) throw new ClusterError('BAD_OPTION', warnings.join('; ').replace(/ (is|are) ignored/g, ''));
  for (const hint of hints) host.log.warn({ hint }, 'configuration key has no effect');
  return composeProgram(program, host, { map, source: SOURCE, machine });
}
