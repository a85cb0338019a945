import { BatonError, textOf } from '@batonmq/host';
import { mapLimited } from './concurrency';

/**
 * Applies a change to every server, even if some fail.
 * @param doneBefore the addresses at which an earlier step of the same change is done
 * @returns the results, in the order of `servers`
 * @throws the first failure if nothing was done; otherwise BatonError PARTLY_DONE, which says where the change is done
 * and where it failed, with the first failure as its `cause`
 */
export async function changeEach<S extends { readonly address: string }, R>(
  servers: readonly S[],
  change: (server: S) => Promise<R>,
  doneBefore: readonly string[] = [],
): Promise<R[]> {
  const outcomes = await mapLimited(servers, (server) =>
    change(server).then(
      (result) => ({ address: server.address, result }),
      (error: unknown) => ({ address: server.address, error }),
    ),
  );
  const done = outcomes.filter((one) => 'result' in one);
  const failed = outcomes.filter((one) => 'error' in one);
  if (failed.length === 0) return done.map(({ result }) => result);
  const cause = failed[0]?.error;
  const doneAt = [...doneBefore, ...done.map(({ address }) => address)];
  if (doneAt.length === 0) throw cause;
  const problems = failed.map(({ address, error }) => `failed at ${address}: ${textOf(error)}`);
  throw new BatonError('PARTLY_DONE', `done only at ${doneAt.join(', ')}; ${problems.join('; ')}`, {
    hint: 'remove the cause, and repeat the command',
    cause,
  });
}
