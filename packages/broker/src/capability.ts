import {
  brokerConfig,
  remotingServerConfig,
  type AnySchema,
  type BrokerConfig,
  type ConfigSchema,
} from '@batonmq/config';
import type { Files, Scope } from '@batonmq/host';
import { requestCatalog, type RequestCatalog, type RequestDeclaration } from '@batonmq/protocol';
import { contextOf, type CapabilityContext } from './capability-context';
import type { BrokerCore } from './core/core';
import { BrokerError } from './errors';

/** A capability's optional lifecycle hooks. */
export interface LifecycleHooks {
  /** Called on every replica after the store has started. */
  start?(): void | Promise<void>;
  /**
   * Called before `lead`, when the confirmed log is dispatched, to read what `lead` needs without blocking on the disk.
   * @internal
   */
  beforeLead?(scope: Scope): Promise<void>;
  /**
   * Called on becoming master, and again for each new epoch. If any hook throws, all are retried.
   * @param scope ends before the next `lead` or `follow`. Give it every timer, listener and wait that acts as master.
   */
  lead?(epoch: number, scope: Scope): void;
  /** Called synchronously on losing the master role, for each new master of a slave, and before stop. */
  follow?(): void;
  /** Called during shutdown, after any leadership transfer. Resolves when clients have been drained. */
  leave?(): Promise<void>;
  /** Called before the store stops. */
  stop?(): void | Promise<void>;
}

/** What a capability declares before it is built. The supervisor and the proxy read it too. */
export interface CapabilityDeclaration<Keys extends AnySchema = AnySchema> {
  /**
   * Its own schema, or RocketMQ keys selected with `part` from `@batonmq/config`. The schema's name is the
   * capability's.
   */
  readonly keys: Keys;
  /** The requests that it handles. */
  readonly requests?: readonly RequestDeclaration[];
  /** Names of the capabilities without which it would misbehave. */
  readonly requires?: readonly string[];
  /**
   * Checks the settings and the files that they name, before a start and for `mqbroker -p`. Must not write.
   * @returns warnings
   * @internal
   */
  readonly check?: (config: BrokerConfig, files: Files) => readonly string[];
}

/** An optional broker feature. Create it with {@link capability}. */
export interface Capability extends CapabilityDeclaration {
  /**
   * Registers request handlers, put hooks and replicated tables with the core.
   * @internal
   */
  build(core: BrokerCore): LifecycleHooks;
}

/**
 * Defines a capability.
 * @param declared its declaration, or only its keys
 * @param build receives a live view of the settings; read them on use, because they can change at runtime
 * @example
 * const audit = capability(part(brokerConfig, 'audit', []), ({ topics }) => {
 *   topics.reserve({ topicName: 'AUDIT', queues: 1 });
 * });
 */
export function capability<T, Name extends string>(
  declared: CapabilityDeclaration<ConfigSchema<T, Name>> | ConfigSchema<T, Name>,
  build: (context: CapabilityContext, settings: Readonly<T>) => LifecycleHooks | void,
): Capability {
  return standardCapability<T, Name, keyof CapabilityContext>(declared, (core, settings) =>
    build(contextOf(core), settings),
  );
}

/**
 * Like {@link capability}, for RocketMQ's features that need more of the broker than the public context. `build` names
 * the components that it uses by the type of its parameter, `Pick<BrokerCore, ...>`; without that type it sees none.
 */
export function standardCapability<T, Name extends string, Used extends keyof BrokerCore = never>(
  declared: CapabilityDeclaration<ConfigSchema<T, Name>> | ConfigSchema<T, Name>,
  build: (core: Pick<BrokerCore, Used>, settings: Readonly<T>) => LifecycleHooks | void,
): Capability {
  const declaration = 'name' in declared ? { keys: declared } : declared;
  return {
    ...declaration,
    build(core) {
      const hooks = build(core, core.settings(declaration.keys)) ?? {};
      checkRequests(declaration, core);
      return hooks;
    },
  };
}

/** An undeclared request would silently be reserved for super users, and be served by slaves. */
function checkRequests(
  { keys, requests: declared = [] }: CapabilityDeclaration,
  { requests, catalog }: BrokerCore,
): void {
  const handled = [...requests.codes()];
  const undeclared = handled.find((code) => requests.typeOf(code) !== catalog.get(code));
  if (undeclared !== undefined) {
    throw new BrokerError(
      'BAD_CONFIG',
      `capability "${keys.name}" handles request ${undeclared} without declaring it`,
      { hint: 'add it to the `requests` of the capability' },
    );
  }
  const unhandled = declared.find(({ code }) => !handled.includes(code));
  if (unhandled !== undefined) {
    throw new BrokerError(
      'BAD_CONFIG',
      `capability "${keys.name}" declares ${unhandled.name} but has no handler for it`,
    );
  }
}

/** @throws BrokerError BAD_CONFIG if the broker or a capability requires one that is not in the list */
export function checkDependencies(capabilities: readonly Capability[]): void {
  const names = capabilities.map(({ keys }) => keys.name);
  for (const { keys, requires = [] } of capabilities) {
    const missing = requires.find((name) => !names.includes(name));
    if (missing === undefined) continue;
    throw new BrokerError('BAD_CONFIG', `capability "${keys.name}" requires "${missing}"`, {
      hint: `add "${missing}" to the list of capabilities, or remove "${keys.name}"`,
    });
  }
  // Every broker accepts send-backs. Without the delay, a failing message would use up its retries within a second.
  if (!names.includes('delay levels')) {
    throw new BrokerError('BAD_CONFIG', 'the retries of consumers require the capability "delay levels"', {
      hint: 'add `delayLevels` to the list of capabilities',
    });
  }
}

/**
 * Returns the standard requests plus those that `capabilities` declare.
 * @throws RemotingError DUPLICATE_REQUEST
 */
export const catalogOf = (capabilities: readonly CapabilityDeclaration[]): RequestCatalog =>
  requestCatalog(capabilities.flatMap(({ requests = [] }) => requests));

/** Returns the keys that `capabilities` add to the broker's, as schemas for `readConfig`. */
export const keysOf = (capabilities: readonly CapabilityDeclaration[]): AnySchema[] =>
  capabilities.flatMap(({ keys: { name, keys } }) => {
    const own = Object.entries(keys).filter(([key]) => !(key in brokerConfig.keys || key in remotingServerConfig.keys));
    return own.length === 0 ? [] : [{ name, keys: Object.fromEntries(own) }];
  });
