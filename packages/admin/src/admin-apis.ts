import type { AccessAdmin } from './access';
import type { BrokerAdmin } from './brokers';
import type { ControllerAdmin } from './controller-admin';
import type { DeadLetterAdmin } from './dead-letters/dead-letters';
import type { GroupAdmin } from './groups';
import type { LiteTopicAdmin } from './lite-topics';
import type { MessageAdmin } from './messages';
import type { NameServerAdmin } from './name-server-admin';
import type { OwnRights } from './own-rights';
import type { TopicAdmin } from './topics';

/** The request-level APIs from which cluster-wide read models are built. */
export interface AdminApis {
  readonly access: AccessAdmin;
  readonly brokers: BrokerAdmin;
  readonly controllers: ControllerAdmin;
  readonly deadLetters: DeadLetterAdmin;
  readonly groups: GroupAdmin;
  readonly liteTopics: LiteTopicAdmin;
  readonly messages: MessageAdmin;
  readonly nameServers: NameServerAdmin;
  /** @internal */
  readonly rights: OwnRights;
  readonly topics: TopicAdmin;
}
