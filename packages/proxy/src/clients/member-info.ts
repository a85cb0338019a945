import { ClientType, FilterType } from '../proto/messaging.gen';
import type { Session } from './sessions';

// Describes gRPC consumers in the terms of the remoting protocol, for admin tools.

/** Characters of a client's version that are shown. The client chooses its length. */
const MAX_VERSION = 64;

export const versionOf = ({ settings }: Session): string | undefined =>
  settings.userAgent?.version.slice(0, MAX_VERSION);

export const connectionOf = (session: Session) => ({
  clientId: session.clientId,
  clientAddr: session.remote,
  language: 'OTHER',
  version: 0,
  versionDesc: versionOf(session),
});

export const consumeTypeOf = ({ settings }: Session): string =>
  settings.clientType === ClientType.SIMPLE_CONSUMER ? 'CONSUME_ACTIVELY' : 'CONSUME_PASSIVELY';

export const subscriptionsOf = ({ settings }: Session) =>
  (settings.subscription?.subscriptions ?? []).map(({ topic, expression }) => ({
    topic: topic?.name ?? '',
    subString: expression?.expression || '*',
    subVersion: 0,
    classFilterMode: false,
    codeSet: [],
    tagsSet: [],
    expressionType: expression?.type === FilterType.SQL ? 'SQL92' : 'TAG',
  }));
