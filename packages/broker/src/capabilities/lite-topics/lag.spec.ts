import { LagMeter } from './lag';

it('measures only the first of many groups at once', () => {
  const core = {
    host: { clock: { wallMs: () => 1, monotonicMs: () => 0 }, timers: { after() {} } },
    store: { lmqs: { list: () => [] } },
  };
  const meter = new LagMeter(core as never, {} as never, { catalog: { count: () => 2000 } } as never);
  const groups = Array.from({ length: 7 }, (_, id) => ({ name: `g${id}`, parent: 'P' }));
  expect([...meter.ofEach(groups as never)].map(([, lag]) => lag.measuredAt)).toEqual([1, 1, 1, 1, 1, 0, 0]);
});
