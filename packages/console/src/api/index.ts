// The contract between server and UI. The UI imports only types from here.
import type { Scope } from '@batonmq/admin/internals';
import type { SessionEnd } from '../security/sessions';
import { accessQueries } from './access';
import { accessActions } from './access-changes';
import { brokerQueries } from './brokers';
import { clusterActions, clusterQueries } from './cluster';
import { deadLetterActions, deadLetterQueries } from './dead-letters';
import type { Endpoint } from './endpoint';
import { groupActions, groupQueries } from './groups';
import { liteTopicQueries } from './lite-topics';
import { messageActions, messageQueries } from './messages';
import { retentionActions, retentionQueries } from './retention';
import { topicActions, topicQueries } from './topics';

export type { Failure } from '../errors';
export type { RefusalName } from '../refusals';

/** Endpoints that change nothing. */
export const queries = {
  ...clusterQueries,
  ...brokerQueries,
  ...topicQueries,
  ...retentionQueries,
  ...liteTopicQueries,
  ...groupQueries,
  ...messageQueries,
  ...deadLetterQueries,
  ...accessQueries,
};

/** Endpoints that change the cluster. A read-only console rejects them all. */
export const actions = {
  ...clusterActions,
  ...topicActions,
  ...retentionActions,
  ...groupActions,
  ...messageActions,
  ...deadLetterActions,
  ...accessActions,
};

export type QueryName = keyof typeof queries;
export type ActionName = keyof typeof actions;
type Endpoints = typeof queries & typeof actions;
export type InputOf<Name extends keyof Endpoints> =
  Endpoints[Name] extends Endpoint<infer Input, unknown> ? Input : never;
export type OutputOf<Name extends keyof Endpoints> = Awaited<ReturnType<Endpoints[Name]['run']>>;

/** The response of `session`, `login` and `logout`. */
export interface SessionInfo {
  /** Whether users must log in. */
  readonly login: boolean;
  readonly user?: string | undefined;
  /** Why the browser's last session has ended, unless it was logged out. */
  readonly ended?: SessionEnd;
  /** Empty until a broker was found. This and the next two are absent before a login. */
  readonly cluster?: string;
  /** The account that signs the requests, also without login. */
  readonly signer?: string | undefined;
  readonly scope?: Scope;
  readonly readOnly: boolean;
  readonly version: string;
}
