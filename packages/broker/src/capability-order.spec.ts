import { brokerConfig, part, schema } from '@batonmq/config';
import { nodeHost, silentLog } from '@batonmq/host';
import { Broker } from './broker';
import { accessControl } from './capabilities/access/access-control';
import { delayLevels } from './capabilities/delay/delay-levels';
import { forwarding } from './capabilities/forwarding/forwarding';
import { capabilities } from './capabilities/standard-list';
import { timers } from './capabilities/timer/timers';
import { capability, type Capability } from './capability';

const nameOf = ({ keys }: Capability): string => keys.name;

/** Interceptors and hooks are registered while a capability is built. */
function buildOrderOf(list: readonly Capability[]): string[] {
  const built: string[] = [];
  const observed = list.map((one): Capability => ({
    ...one,
    build(core) {
      built.push(nameOf(one));
      return one.build(core);
    },
  }));
  new Broker(nodeHost(silentLog), {}, observed);
  return built;
}

const own = capability(schema('own', {}), () => {});
const guard = capability(part(brokerConfig, 'guard', ['authenticationEnabled']), () => {});

it('the standard capabilities run in one order, however they are listed', () => {
  expect(buildOrderOf([...capabilities].reverse())).toEqual(capabilities.map(nameOf));
});

it.each([
  ['listed first', [own, guard, delayLevels, accessControl], [accessControl, own, guard, delayLevels]],
  ['between others', [delayLevels, own, timers, accessControl], [accessControl, delayLevels, own, timers]],
  ['that implements it', [own, delayLevels, forwarding, guard], [guard, own, forwarding, delayLevels]],
])('access control runs first with a custom capability %s', (_name, listed, expected) => {
  expect(buildOrderOf(listed)).toEqual(expected.map(nameOf));
});

it('a custom capability cannot take the place of a standard one by its name', () => {
  const namesake = capability(schema('access control', {}), () => {});
  expect(() => buildOrderOf([namesake, ...capabilities])).toThrow('two capabilities are named "access control"');
});
