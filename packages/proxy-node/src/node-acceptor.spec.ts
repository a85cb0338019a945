import { nodeAcceptor } from './node-acceptor';

it("ends the session of a closed connection in a turn that its user's requests cannot delay", () => {
  const connection = { pause: jest.fn(), receive: jest.fn(), destroy: jest.fn() };
  const turns = { shares: { run: jest.fn() }, ownerOf: () => 'shop' };
  const socket = nodeAcceptor({} as never).socketOf(connection as never, turns as never);
  connection.receive.mock.calls[0][0].close();
  const [owner, task] = turns.shares.run.mock.calls[0];
  expect([owner, socket.destroyed]).toEqual(['closes of shop', false]);
  task();
  expect(socket.destroyed).toBe(true);
});
