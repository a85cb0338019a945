import { isSystemTopic, liteTopicProblem } from '@batonmq/message';
import { StatusError, type StatusName } from './errors';
import type { Resource } from './proto/messaging.gen';

/** @source Validators: letters, digits, `%`, `|`, `_` and `-` */
const NAME = /^[%|a-zA-Z0-9_-]+$/;
const MAX_TOPIC = 127;
const MAX_GROUP = 120;
const MAX_NAMESPACE = 255;

/** @throws StatusError ILLEGAL_TOPIC */
export function topicName(topic: Resource | null | undefined): string {
  const name = checked(topic, 'topic', MAX_TOPIC, 'ILLEGAL_TOPIC');
  if (isSystemTopic(name)) {
    throw new StatusError('ILLEGAL_TOPIC', `cannot access system topic ${name}`, {
      hint: 'use another name',
    });
  }
  return name;
}

/** @throws StatusError ILLEGAL_CONSUMER_GROUP */
export function groupName(group: Resource | null | undefined): string {
  const name = checked(group, 'consumer group', MAX_GROUP, 'ILLEGAL_CONSUMER_GROUP');
  if (name.startsWith('CID_RMQ_SYS_')) {
    throw new StatusError('ILLEGAL_CONSUMER_GROUP', `cannot use system consumer group ${name}`);
  }
  return name;
}

/** @throws StatusError ILLEGAL_LITE_TOPIC */
export function liteTopicName(name: string, { maxLiteTopicSize: max }: { readonly maxLiteTopicSize: number }): string {
  const problem =
    name.length > max ? `the lite topic has ${name.length} characters, at most ${max}` : liteTopicProblem(name);
  if (problem !== undefined) throw new StatusError('ILLEGAL_LITE_TOPIC', problem);
  return name;
}

function checked(resource: Resource | null | undefined, what: string, max: number, code: StatusName): string {
  const name = resource?.name ?? '';
  if (name === '') throw new StatusError(code, `the ${what} has no name`);
  if (name.length > max) {
    throw new StatusError(code, `the name of the ${what} has ${name.length} characters, at most ${max}`);
  }
  // Responses repeat it for every queue or message.
  if ((resource?.resourceNamespace?.length ?? 0) > MAX_NAMESPACE) {
    throw new StatusError(code, `the namespace of the ${what} has more than ${MAX_NAMESPACE} characters`);
  }
  if (!NAME.test(name)) {
    throw new StatusError(code, `invalid ${what} name ${JSON.stringify(name.slice(0, 300))}`, {
      hint: 'letters, digits, %, |, _ and - only',
    });
  }
  return name;
}
