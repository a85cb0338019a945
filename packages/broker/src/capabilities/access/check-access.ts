import { aclDirectory, hasAclFiles, readAclFiles, readAuthSettings, trustedAddresses } from '@batonmq/auth';
import type { BrokerConfig } from '@batonmq/config';
import type { Files } from '@batonmq/host';
import { BrokerError } from '../../errors';
import { usersPath } from './users-file';

/**
 * Finds the settings of access control with which a broker would start, and then reject its clients or its slaves.
 * Both are typical of an upgrade from RocketMQ 4: the accounts stay in RocketMQ's directory, and its brokers trusted
 * each other by address. Changes no file.
 * @returns warnings
 * @throws BrokerError BAD_CONFIG; AuthError BAD_SETTING, BAD_ACL_FILE; HostError
 */
export function checkAccess(config: BrokerConfig, files: Files): string[] {
  const { isOn, inner, readsAclFiles, firstUser } = readAuthSettings(config);
  trustedAddresses(config.haTrustedAddresses);
  if (config.migrateAuthFromV1Enabled && config.rocketmqHome) readAclFiles(files, aclDirectory(config.rocketmqHome));
  const warnings: string[] = [];
  const isInGroup = config.enableControllerMode || config.brokerRole === 'SLAVE';

  if (readsAclFiles) {
    const directory = aclDirectory(config.rocketmqHome);
    const accounts = readAclFiles(files, directory).size;
    const hasOtherUsers = config.authenticationEnabled || firstUser !== undefined || hasStoredUsers(config, files);
    if (!hasAclFiles(files, directory)) {
      const problem = `aclEnable is set, but ${directory} has neither plain_acl.yml nor acl/*.yml`;
      const hint = "copy them from RocketMQ's conf directory, or set rocketmqHome to the directory above it";
      if (!hasOtherUsers) {
        // A new replica cannot know whether its master has stored users. It does not copy the accounts of the master's
        // files, so without them it would join, and reject every client after a failover.
        throw new BrokerError('BAD_CONFIG', `${problem}, so every client would be rejected`, {
          hint: isInGroup ? `${hint}; if the group's users were all made with createUser, an empty file will do` : hint,
        });
      }
      warnings.push(`${problem}; ${hint}`);
    } else if (accounts === 0 && !hasOtherUsers) {
      warnings.push(`aclEnable is set, but the files in ${directory} have no accounts`);
    }
  }

  if (isOn && inner === undefined && isInGroup) {
    warnings.push(
      'with access control, slaves cannot join their master without innerClientAuthenticationCredentials, even from a ' +
        'whitelisted address: set it to the same value on all brokers and controllers',
    );
  }
  return warnings;
}

/** A damaged file counts, because the start repairs or reports it. */
function hasStoredUsers(config: BrokerConfig, files: Files): boolean {
  const bytes = files.readAll(usersPath(config));
  return bytes !== undefined && !/"users":\s*\[\s*\]/.test(bytes.toString());
}
