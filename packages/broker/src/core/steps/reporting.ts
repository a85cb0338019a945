import { brokerAddresses } from '@batonmq/config';
import { NameServerRegistration } from '../registration/name-server-registration';
import { DeletedMessages } from '../space/deleted-messages';
import { Symptoms } from '../symptoms/symptoms';
import type { WithReaders } from './readers';

/** What the broker tells name servers and operators about itself. */
export interface WithReporting extends WithReaders {
  readonly registration: NameServerRegistration;
  /** Failing sends and waiting work, for `doctor` and the alerts. */
  readonly symptoms: Symptoms;
  readonly deletedMessages: DeletedMessages;
}

export function addReporting(earlier: WithReaders): WithReporting {
  const { host, config, role, remoting, internalAddresses, group, topics } = earlier;
  const options = {
    ...config,
    namesrvAddr: config.namesrvAddr ?? '',
    haServerAddr: brokerAddresses(config).haAddress,
    // These two can change while the broker runs.
    get brokerAddr() {
      return brokerAddresses(config).address;
    },
    get brokerPermission() {
      return config.brokerPermission;
    },
  };
  const registration = new NameServerRegistration(host, remoting, options, role, topics, (haAddress, address) => {
    internalAddresses.master = { address, haAddress };
    group.setHaAddress(haAddress, address);
  });

  topics.onChanged((changed) => {
    // Only the master registers topic changes.
    if (!role.isMaster) return;
    if (changed.length > 0) registration.topicsChanged();
    else registration.registerNow();
  });

  return { ...earlier, registration, symptoms: new Symptoms(earlier), deletedMessages: new DeletedMessages(earlier) };
}
