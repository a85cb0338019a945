import type { Half } from './half-message';
import { ProducerSearch } from './producer-search';

it.each([
  ['nobody', { username: 'other' }, undefined],
  ['the publisher', { username: 'owner' }, 5000],
  ['a trusted address', { username: 'other', isTrusted: true }, 5000],
])("finds %s without visiting another user's connections", (_who, last, expected) => {
  const principals = [...Array.from({ length: 5000 }, () => ({ username: 'other' })), last];
  const members = new Map(principals.map((principal, id) => [id, { peer: { id, remote: id }, principal }]));
  const clients = { producerGroup: jest.fn(() => members) };
  const publishers = {
    mayPublishFromSomewhere: (user: string) => user === 'owner',
    mayPublish: jest.fn((_: string, remote: number) => remote === expected),
  };
  const search = new ProducerSearch({ clients, publishers } as never, () => {});
  for (let offset = 0; offset < 200; offset++) {
    const half = { producerGroup: 'g', realTopic: `T${offset}`, offset } as Half;
    expect(search.next(half, undefined)?.peer.id).toBe(expected);
  }
  expect(clients.producerGroup).toHaveBeenCalledTimes(1);
  expect(publishers.mayPublish.mock.calls.length).toBeLessThanOrEqual(200);
});
