import { RequestStats } from './request-stats';

it('counts response codes beyond its limit together', () => {
  const stats = new RequestStats();
  for (let code = 0; code < 100; code++) stats.record(307, code, 1);
  expect([...stats.entries()].slice(64)).toMatchObject([
    { requestCode: 307, responseCode: -1, responses: { count: 36 } },
  ]);
});
