import { NAME } from '../../test/group-states';
import { PastStates } from './past-states';

const KEPT_COMMANDS = 1000;

it('only the states around the latest commands are kept', () => {
  const past = new PastStates();
  const state = { groups: new Map(), cleaned: new Set<string>() };
  const lastIndex = KEPT_COMMANDS + 1;

  for (let index = 1; index <= lastIndex; index++) past.remember(index, NAME, state);

  expect(past.at(0, lastIndex, state)).toBeUndefined();
  expect(past.at(1, lastIndex, state)).toEqual(state);
});
