import type { RemotingCommand } from '@batonmq/remoting';
import { RETRY_PREFIX } from '@batonmq/message';
import { Action } from './action';
import type { AddressParts } from './addresses';
import { namesOf } from './names';
import type { Need } from './needs';
import type { ResourceType } from './resource';
import type { Rights } from './rights';

/** What somebody would have needed, for the log and the answer. */
export interface Unmet {
  readonly on: ResourceType;
  /** undefined: all of this type, or that the request names none. */
  readonly name: string | undefined;
  readonly oneOf: number;
  readonly because: 'denied by a policy' | 'no policy allows it' | 'the request names none';
}

/** One request of somebody with these rights. */
export interface Question {
  readonly request: Pick<RemotingCommand, 'extFields' | 'body'>;
  readonly rights: Rights;
  readonly source: () => AddressParts | undefined;
  /** The cluster that needs on `Cluster` are about; undefined: only rights for all clusters do. */
  readonly clusterName: string | undefined;
}

/** The first thing that the request needs and these rights do not give. @throws RemotingError BODY_MALFORMED */
export function unmetNeed(question: Question, needs: readonly Need[]): Unmet | undefined {
  for (const need of needs) {
    const unmet = unmetBy(question, need);
    if (unmet !== undefined) return unmet;
  }
  return undefined;
}

const PUBLISH: Need = { on: 'Topic', oneOf: Action.Pub };

/** The first of these topics to which the rights do not let him write. */
export function unmetToPublish(question: Question, topics: readonly string[]): Unmet | undefined {
  for (const topic of topics) {
    const unmet = unmetOnNamed(question, PUBLISH, topic);
    if (unmet !== undefined) return unmet;
  }
  return undefined;
}

function unmetBy(question: Question, need: Need): Unmet | undefined {
  const { named, inBody, split } = need;
  if (named === undefined && inBody === undefined) {
    return unmetOn(question, need, need.on, need.on === 'Cluster' ? question.clusterName : undefined);
  }
  // The way of every send: one field with one name.
  const only = named === undefined || split !== undefined ? undefined : question.request.extFields[named];
  if (only) return unmetOnNamed(question, need, only);
  const names = namesOf(question.request, need);
  for (const name of names) {
    const unmet = unmetOnNamed(question, need, name);
    if (unmet !== undefined) return unmet;
  }
  if (names.length > 0 || need.ifNamed) return undefined;
  return { on: need.on, name: undefined, oneOf: need.oneOf, because: 'the request names none' };
}

function unmetOnNamed(question: Question, need: Need, name: string): Unmet | undefined {
  if (name === need.except) return undefined;
  if (!name.startsWith(RETRY_PREFIX)) return unmetOn(question, need, need.on, name);
  const rest = name.slice(RETRY_PREFIX.length);
  const plus = rest.indexOf('+');
  if (plus >= 0) return unmetOn(question, need, 'Group', rest.slice(0, plus));
  const group = need.retryOf === undefined ? undefined : question.request.extFields[need.retryOf];
  if (!group || !rest.startsWith(`${group}_`)) return unmetOn(question, need, 'Group', rest);
  // A group's own retry topic of one topic; so that nobody reaches into group `g_t` by it, both are needed.
  return unmetOn(question, need, 'Group', group) ?? unmetOn(question, need, 'Topic', rest.slice(group.length + 1));
}

function unmetOn(question: Question, need: Need, on: ResourceType, name: string | undefined): Unmet | undefined {
  const verdict = question.rights.verdict(on, name, need.oneOf, question.source);
  if (verdict === 'allowed') return undefined;
  return {
    on,
    name,
    oneOf: need.oneOf,
    because: verdict === 'denied' ? 'denied by a policy' : 'no policy allows it',
  };
}
