import type { MessageInput } from '@batonmq/broker-store';
import { pair } from '@batonmq/message';
import { PutHooks, type PutMessageHook } from './put-hooks';

const message = (properties: string): MessageInput => ({ topic: 'Orders', properties }) as MessageInput;
const to = (topic: string, ...triggerProperties: string[]): PutMessageHook & { place: jest.Mock } => ({
  triggerProperties,
  place: jest.fn((one: MessageInput) => ({ ...one, topic })),
});

describe('PutHooks', () => {
  it('runs hooks only for messages with a trigger property', () => {
    const putHooks = new PutHooks();
    const plain = message(pair('DELAY', '3'));
    expect(putHooks.place(plain)).toBe(plain);
    const later = to('later', 'DELAY', 'TIMER_DELAY_SEC');
    putHooks.add(later);
    for (const properties of ['', pair('DELAYED', '1'), pair('KEYS', 'DELAY'), pair('XDELAY', '1')]) {
      const one = message(properties);
      expect(putHooks.place(one)).toBe(one);
    }
    expect(later.place).not.toHaveBeenCalled();
    expect(putHooks.place(message(pair('KEYS', 'k') + pair('DELAY', '3')))).toMatchObject({ topic: 'later' });
  });

  it('stops at the first hook that redirects or rejects', () => {
    const putHooks = new PutHooks();
    const second = to('second', 'B');
    const third = to('third', 'A');
    putHooks.add({ triggerProperties: ['A'], place: (one) => one });
    putHooks.add(second);
    putHooks.add(third);
    expect(putHooks.place(message(pair('A', '1')))).toMatchObject({ topic: 'second' });
    expect(third.place).not.toHaveBeenCalled();
    second.place.mockReturnValue({ code: 13 });
    expect(putHooks.place(message(pair('A', '1')))).toEqual({ code: 13 });
  });

  it('adds fields to the send response', () => {
    const putHooks = new PutHooks();
    expect(putHooks.responseFieldsFor(message(''))).toEqual({});
    putHooks.annotate(() => undefined);
    putHooks.annotate(({ topic }) => ({ recallHandle: topic }));
    expect(putHooks.responseFieldsFor(message(''))).toEqual({ recallHandle: 'Orders' });
  });
});
