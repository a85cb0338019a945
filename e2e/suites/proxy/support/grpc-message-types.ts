import { eventually } from '../../../harness/deadline';
import type { GrpcClient } from '../../../harness/grpc-clients';
import type { ProgramEvent } from '../../../harness/line-program';

/** For 5.x clients, each with its message.type. */
export const KINDS = { orders: 'NORMAL', steps: 'FIFO', later: 'DELAY', payments: 'TRANSACTION' };

/** Checks that a client sends and receives every message type. @param suffix appended to the topic names */
export async function expectEveryKind(
  client: GrpcClient,
  directory: string,
  args: { readonly endpoint: string; readonly group: string; readonly suffix: string },
): Promise<void> {
  const received: string[] = [];
  const asked: unknown[] = [];
  const onEvent = ({ event, body, attempt, corrupted }: ProgramEvent): void => {
    if (event === 'received') {
      received.push(`${String(body)}/${String(attempt)}${corrupted === true ? ' corrupted' : ''}`);
    }
    if (event === 'asked') asked.push(body);
  };
  const program = await client.start('client', directory, args, onEvent);
  try {
    await program.first('sent', 120_000);
    const wanted = ['rejected once/1', 'rejected once/2', 'in 2 s/1', 'paid/1', 'forgotten/1', 'step 4/1'];
    await eventually(60_000, `${wanted.join(', ')} of ${args.group}`, () =>
      wanted.every((one) => received.includes(one)),
    );
    expect(asked).toContain('forgotten');
    expect(received.filter((one) => /rolled back|corrupted/.test(one))).toEqual([]);
  } finally {
    program.kill();
  }
}
