import { BrokerError } from '../../errors';
import type { MessageHooks } from './message-hooks';

/** A hook with a misspelt method would never run. @throws BrokerError BAD_CONFIG */
export function checkHooks({ sendHooks = [], consumeHooks = [], ...others }: MessageHooks): void {
  // A misspelt option would start the broker without the policy that a hook enforces.
  const unknown = Object.keys(others).find((name) => name !== 'capabilityConfig');
  if (unknown !== undefined) {
    throw new BrokerError(
      'BAD_CONFIG',
      `expected the options sendHooks, consumeHooks or capabilityConfig, found ${unknown}`,
    );
  }
  for (const hook of sendHooks) check(hook, ['sendMessageBefore', 'sendMessageAfter']);
  for (const hook of consumeHooks) check(hook, ['consumeMessageBefore']);
}

function check<Hook extends { readonly name: string }>(hook: Hook, methods: readonly (keyof Hook & string)[]): void {
  if (hook.name && methods.some((method) => typeof hook[method] === 'function')) return;
  throw new BrokerError('BAD_CONFIG', `expected a hook with a name and ${methods.join(' or ')}, found "${hook.name}"`);
}
