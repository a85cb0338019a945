import type { Admin } from './index';
import type { Rate } from './brokers';
import { trafficOf } from './traffic';

const rate = (sum: number, tps = 0): Rate => ({ sum, tps, avgpt: 0 });

it('lists topics with traffic today, even if the last minute had none', async () => {
  const sent: Record<string, number[]> = { quiet: [0, 0, 7], young: [0, 5, 0], unused: [0, 0, 0] };
  const admin = {
    brokers: {
      masters: () => Promise.resolve([{ address: 'a' }]),
      stats: (_address: string, _name: string, topic: string) => {
        const [minute = 0, hour = 0, day = 0] = sent[topic] ?? [];
        return Promise.resolve({ statsMinute: rate(minute), statsHour: rate(hour), statsDay: rate(day) });
      },
    },
    topics: { list: () => Promise.resolve(Object.keys(sent)), groupsOf: () => Promise.resolve([]) },
  } as unknown as Admin;
  const view = await trafficOf(admin, { active: true, topic: undefined });
  expect(JSON.stringify(view)).toMatch(/quiet.*7.*young.*5/);
  expect(JSON.stringify(view)).not.toContain('unused');
});
