import { ResponseCode, type Peer, type RemotingCommand, type Response } from '@batonmq/remoting';
import { NotLoaded, readThrough } from './archive';

/** Starts three requests that wait for the same load. @returns the response codes, and the number of reads */
async function afterLoad(state: (responses: number) => Pick<Peer, 'busy' | 'closed'>, remark = '') {
  const codes: number[] = [];
  const peer = {
    ...state(0),
    respond(_: RemotingCommand, { code }: Response) {
      Object.assign(peer, state(codes.push(code)));
    },
  } as Peer;
  const loaded = Promise.resolve();
  let reads = 0;
  const handle = (isRepeat: boolean): Response => {
    if (!isRepeat) throw new NotLoaded(() => loaded);
    reads++;
    return { code: ResponseCode.SUCCESS };
  };
  for (let count = 0; count < 3; count++) {
    void readThrough({ peer, request: { extFields: {}, remark } as RemotingCommand }, handle);
  }
  await new Promise(setImmediate);
  return { codes, reads };
}

it('stops reading once the responses fill the connection', async () => {
  expect(await afterLoad((responses) => ({ busy: responses >= 1, closed: false }))).toEqual({
    codes: [ResponseCode.SUCCESS, ResponseCode.SYSTEM_BUSY, ResponseCode.SYSTEM_BUSY],
    reads: 1,
  });
});

it('takes no messages for a client that has disconnected', async () => {
  expect(await afterLoad(() => ({ busy: false, closed: true }))).toMatchObject({ reads: 0 });
});

it('charges the load to the user of the connection', async () => {
  const user = await new Promise((resolve) => {
    const read = { peer: { user: 'alice' } as Peer, request: { extFields: {} } as RemotingCommand };
    void readThrough(read, () => {
      throw new NotLoaded((charged) => new Promise(() => resolve(charged)));
    });
  });
  expect(user).toBe('alice');
});

it('does not keep padded requests', async () => {
  expect(await afterLoad(() => ({ busy: false, closed: false }), 'x'.repeat(100_000))).toMatchObject({ reads: 0 });
});
