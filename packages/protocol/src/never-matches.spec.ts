import { whyNeverMatches } from './never-matches';

it.each([
  ['Topic:a;Topic:b', '";"'],
  ['Topic:a，Topic:b', '"，"'],
  ['Group:a Group:b*', '" "'],
  ['Topic: a', '" "'],
  ['Topic:a.b', '"."'],
  ['Cluster:a;Topic:b', '";"'],
  ['Topic:%LMQ%a；Topic:b', '"；"'],
  [`Topic:${'a'.repeat(256)}`, 'longer'],
])('%s never matches', (resource, reason) => {
  for (const decision of ['Allow', 'Deny']) expect(whyNeverMatches({ resource, decision })).toContain(reason);
});

it.each(['Topic:%RETRY%billing', 'Namespace:hr'])(
  'a Deny of %s denies nothing, and an Allow is harmless',
  (resource) => {
    expect(whyNeverMatches({ resource, decision: 'Deny' })).toContain('can never match');
    expect(whyNeverMatches({ resource, decision: 'Allow' })).toBeUndefined();
  },
);

it.each(['*', 'Topic:*', 'Topic:ns%a|b_c-1', 'topic:%DLQ%g*', 'Group:%LMQ%a@b/c', 'Cluster:prod.eu 1', 'Cluster:集群'])(
  '%s can match',
  (resource) => expect(whyNeverMatches({ resource, decision: 'Deny' })).toBeUndefined(),
);

it.each(['Group:old.group', 'Group:old.*'])('%s matches a group that an early RocketMQ has created', (resource) => {
  expect(whyNeverMatches({ resource }, (type) => (type === 'group' ? ['old.group'] : []))).toBeUndefined();
});
