import { Kept } from '../kept/kept';
import { GroupStarts } from '../offsets/group-starts';
import { BroadcastMembers } from '../owed/broadcast-members';
import { GivenUp } from '../owed/given-up';
import { RemovedQueues } from '../owed/removed-queues';
import type { WithDerivedState } from './derived-state';

/** What decides which messages readers need, besides their offsets. */
export interface WithReaders extends WithDerivedState {
  readonly groupStarts: GroupStarts;
  readonly members: BroadcastMembers;
  readonly givenUp: GivenUp;
  readonly removedQueues: RemovedQueues;
  readonly kept: Kept;
}

export function addReaders(earlier: WithDerivedState): WithReaders {
  return {
    ...earlier,
    groupStarts: new GroupStarts(earlier),
    members: new BroadcastMembers(earlier),
    givenUp: new GivenUp(earlier),
    removedQueues: new RemovedQueues(earlier),
    kept: new Kept(earlier),
  };
}
