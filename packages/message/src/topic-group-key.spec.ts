import { splitTopicGroup } from './topic-group-key';

it.each([
  ['orders', 'billing'],
  ['%LMQ%iot%a%', '%LMQ%GID_x@@@device'],
  ['%LMQ%p2p%GID_x@@@device%', '%LMQ%GID_x@@@device'],
  ['%LMQ%ann@example.org', 'billing'],
  ['%LMQ%a@', '%LMQ%b@'],
  ['orders', '%LMQ%a@%LMQ%b'],
  ['', 'billing'],
])('splits the key of the topic "%s" and the group "%s"', (topic, group) => {
  expect(splitTopicGroup(`${topic}@${group}`)).toEqual({ topic, group });
});

it('finds no topic in a key without a separator', () => expect(splitTopicGroup('orders').topic).toBe(''));
