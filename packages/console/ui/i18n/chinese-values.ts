import type { Finding } from '@batonmq/admin';

/** What `doctor` could not check. */
const SUBJECTS: Readonly<Record<string, string>> = {
  'the controllers': 'Controller',
  'the replica groups': '副本组',
  'the consumer groups': '消费者组',
  'the dead-letter queues': '死信队列',
  'the routes': '路由',
  'the users': '用户',
  'the oldest files': '最早的文件',
  'the policies': '策略',
  'the election candidates': '候选者',
  'the discarded transactions': '被丢弃的事务',
};

/** The values of a finding, for its Chinese texts. */
export function chineseValues(values: Finding['values']): Finding['values'] {
  const { subject, problem } = values;
  return {
    ...values,
    ...(subject !== undefined && { subject: SUBJECTS[subject] ?? `“${subject}”` }),
    ...(Boolean(problem) && { problem: `“${problem}”` }),
  };
}
