import { World } from '@batonmq/simulator';
import { OrphanedTransactions } from '../src/transaction/orphaned-transactions';
import { holdTurns } from './held-turns';

it("decodes checks in the turns of their topic's publisher, who may fill half of the queue", () => {
  const host = new World({ seed: 1 }).machine('proxy').boot();
  const turns = holdTurns(host);
  const sessions = { publisherOf: (topic: string) => topic.split('-')[0] };
  const orphans = new OrphanedTransactions({ host, sessions, access: {} } as never);
  const body = Buffer.alloc(4 << 20);
  const topics = [...Array.from({ length: 100 }, (_, id) => `hostile-${id}`), 'honest-0'];
  for (const topic of topics) void orphans.take({ header: { topic }, body } as never);
  expect(turns.owners).toEqual([...Array<string>(31).fill('hostile'), 'honest']);
});
