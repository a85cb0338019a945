import { createServer } from 'node:net';
import { freePorts } from './free-ports';

describe('freePorts', () => {
  it('finds free port ranges that do not overlap', async () => {
    const offsets = [-2, 0, 1];
    const bases = await freePorts(5, offsets);
    const all = bases.flatMap((base) => offsets.map((offset) => base + offset));
    expect(new Set(all).size).toBe(15);
    const server = createServer().listen(bases[0], '127.0.0.1');
    await new Promise((resolve) => server.once('listening', resolve));
    server.close();
  });

  it('does not return a port twice before it is bound', async () => {
    const all = (await Promise.all([1, 2, 3, 4].map(() => freePorts(60)))).flat();
    expect(new Set(all).size).toBe(all.length);
  });

  it('skips a port that is reserved by a caller with which it shares no memory', async () => {
    let other = freePorts;
    jest.isolateModules(() => {
      other = jest.requireActual<{ freePorts: typeof freePorts }>('./free-ports').freePorts;
    });
    const random = jest.spyOn(Math, 'random');
    try {
      const [port] = await freePorts(1);
      random.mockReturnValueOnce(random.mock.results.at(-1)?.value as number);
      expect(await other(1)).not.toEqual([port]);
    } finally {
      random.mockRestore();
    }
  });
});
