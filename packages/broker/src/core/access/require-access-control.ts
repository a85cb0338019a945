import type { Capability } from '../../capability';
import { BrokerError } from '../../errors';

/** Ignoring one of these keys would leave a broker open that its operator expects to be protected. */
const ACCESS_CONTROL_KEYS = ['authenticationEnabled', 'authorizationEnabled', 'aclEnable'];

/** Whether a capability declares a key that turns access control on, and so is taken to implement it. */
export const readsAccessKeys = ({ keys }: Capability): boolean => ACCESS_CONTROL_KEYS.some((key) => key in keys.keys);

/** @throws BrokerError BAD_CONFIG if access control is enabled but no capability implements it */
export function requireAccessControl(config: object, capabilities: readonly Capability[]): void {
  const requested = ACCESS_CONTROL_KEYS.filter((key) => (config as Record<string, unknown>)[key] === true);
  const unsupported = requested.find((key) => !capabilities.some(({ keys }) => key in keys.keys));
  if (unsupported === undefined) return;
  throw new BrokerError(
    'BAD_CONFIG',
    `${unsupported}=true: this broker has no access control and would accept any request`,
    {
      hint: 'build it with a capability that reads this key, or leave the key out',
    },
  );
}
