import type { UntrustedOffset } from '@batonmq/message';
import { type Field, flag, header, int64 } from '@batonmq/remoting';
import { sentAs } from '@batonmq/remoting/internals';

/** `logical: false` addresses a physical queue of a static topic. @source TopicRequestHeader */
export const StaticTopicHeader = header('static topic', { logical: sentAs('lo', flag(true)) });

/** A commit log offset in a client's request. Its type keeps it from reads that do not check it against an index. */
export const logOffset = (): Field<UntrustedOffset> => int64();
