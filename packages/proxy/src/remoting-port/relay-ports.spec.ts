import { RelayPorts } from './relay-ports';

it("gives a user half of a worker's ports, and counts closed ones until they can be reused", () => {
  const due: (() => void)[] = [];
  const ports = new RelayPorts({ after: (_ms, task) => (due.push(task), () => {}) }, 2);
  for (let id = 1; id <= 6500; id++) ports.take(id, 'hostile');
  ports.take(1, 'hostile');
  ports.release(1);
  expect(() => ports.take(7000, 'hostile')).toThrow('too many connections');
  for (const task of due) task();
  ports.take(7000, 'hostile');
  ports.take(7001, 'honest');
});

it("lets only some of a user's relays outlive their clients", () => {
  const ports = new RelayPorts({ after: () => () => {} }, 1);
  const close = (id: number, user?: string): boolean => (ports.take(id, user), ports.mayLinger(id));
  expect(Array.from({ length: 100 }, (_, id) => close(id, 'hostile')).indexOf(false)).toBe(64);
  expect([close(0, 'hostile'), close(100, 'honest'), close(101)]).toEqual([true, true, true]);
  ports.release(0);
  expect([close(102, 'hostile'), close(103, 'hostile')]).toEqual([true, false]);
});
