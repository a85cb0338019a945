import { RequestValidator } from './request-validator';

it('rejects a name that no topic or group can have', () => {
  const validator = new RequestValidator({} as never, {} as never, () => ({
    brokerPermission: 6,
    timerMaxDelaySec: 60,
  }));
  expect(() => validator.validateNames('Orders', 'g'.repeat(255))).not.toThrow();
  expect(() => validator.validateNames('Orders', `%RETRY%g+${'x'.repeat(255)}`)).toThrow('at most 255');
});
