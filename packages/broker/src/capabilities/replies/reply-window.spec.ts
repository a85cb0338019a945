import { silentLimits } from '@batonmq/host/internals';
import { ReplyWindow } from './reply-window';

it("limits only one user's unanswered replies to one recipient, until they end", async () => {
  const window = new ReplyWindow(silentLimits());
  const timeouts: (() => void)[] = [];
  const unanswered = () => new Promise<never>((_, reject) => timeouts.push(() => reject(new Error('timeout'))));
  const push = (sender: string, recipient: string, send = () => Promise.resolve({ code: 0 } as never)) =>
    window.run({ sender, bytes: 4 << 20 }, recipient, send).then(({ code }) => code, String);

  const pending = ['shop', 'shop', 'flood', 'flood'].map((recipient) => push('flood', recipient, unanswered));
  expect(await push('flood', 'shop')).toMatch(/flow control/);
  expect([await push('billing', 'shop'), await push('flood', 'billing'), await push('flood', 'flood')]).toEqual([
    0, 0, 0,
  ]);

  for (const timeOut of timeouts) timeOut();
  await Promise.all(pending);
  expect(await push('flood', 'shop')).toBe(0);
});
