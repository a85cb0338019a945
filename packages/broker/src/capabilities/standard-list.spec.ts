import * as broker from '../index';
import { capabilities } from './standard-list';

const isCapability = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && 'keys' in value && 'build' in value;

it('the list has each capability that the broker package offers, once', () => {
  const offered = Object.entries(broker).filter(([, value]) => isCapability(value));
  expect(offered.length).toBeGreaterThan(3);
  const times = offered.map(([name, value]) => [name, capabilities.filter((one) => one === value).length]);
  expect(times).toEqual(offered.map(([name]) => [name, 1]));
  expect(new Set(capabilities).size).toBe(capabilities.length);
});
