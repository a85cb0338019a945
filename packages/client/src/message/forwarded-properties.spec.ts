import { withoutDeliveryState } from './forwarded-properties';

const received = { UNIQ_KEY: 'A', tenant: 'ann' };

it('keeps the LMQs that the application adds to forwarded properties', () => {
  const properties = { ...received, INNER_MULTI_DISPATCH: '%LMQ%room' };
  expect(withoutDeliveryState(properties)).toEqual(properties);
});

it('drops the LMQs of the received message', () => {
  const properties = { ...received, INNER_MULTI_DISPATCH: '%LMQ%room', INNER_MULTI_QUEUE_OFFSET: '7' };
  expect(withoutDeliveryState(properties)).toEqual(received);
});
