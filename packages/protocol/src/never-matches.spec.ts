import { whyNeverMatches } from './never-matches';

it.each([
  ['Topic:a;Topic:b', '";"'],
  ['Topic:a，Topic:b', '"，"'],
  ['Group:a Group:b*', '" "'],
  ['Topic: a', '" "'],
  ['Topic:a.b', '"."'],
  ['Cluster:a;Topic:b', '";"'],
  ['Cluster:DefaultCluster;Other', '";"'],
  ['Cluster:A,B', '","'],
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

it('a cluster matches under its own name, whatever that is', () => {
  expect(whyNeverMatches({ resource: 'Cluster:a;b' }, (type) => (type === 'cluster' ? ['a;b'] : []))).toBeUndefined();
});

it.each(['Cluster:DefaultCluster', 'Cluster:*'])('a Deny of Pub and Sub on %s denies nothing', (resource) => {
  const entry = { resource, actions: ['Pub', 'sub'] };
  expect(whyNeverMatches({ ...entry, decision: 'Deny' })).toContain('need only Update, Get on a cluster');
  expect(whyNeverMatches({ ...entry, decision: 'Allow' })).toBeUndefined();
});

it.each([
  ['Topic:*', 'Pub,Sub'],
  ['Group:*', 'Pub,Sub'],
  ['*', 'Pub'],
  ['Cluster:a', 'All'],
  ['Cluster:a', 'Pub,Update'],
])('a Deny on %s of %s can match', (resource, actions) => {
  expect(whyNeverMatches({ resource, actions: actions.split(','), decision: 'Deny' })).toBeUndefined();
});
