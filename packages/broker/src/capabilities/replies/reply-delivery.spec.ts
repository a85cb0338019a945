import { ReplyDelivery } from './reply-delivery';

it("keeps only the start of a client's rejection", async () => {
  const peer = { invoke: async () => ({ code: 1, remark: 'x'.repeat(200_000) }) };
  const delivery = new ReplyDelivery({ host: {} } as never, { registered: () => peer } as never);
  expect(await delivery.push('c', { code: 1 })).toMatch(/: x{200}$/);
});
