import { Group, type SimulatedReplica } from './group';

export async function formed(seed: number, count = 3, ha = {}): Promise<Group> {
  const group = new Group({ seed }, count, ha);
  await group.form();
  return group;
}

export async function sendAndAck(group: Group, count = 5): Promise<void> {
  const wanted = group.acks.length + count;
  for (let i = 0; i < count; i++) group.sendEverywhere();
  await group.until(`${count} acks`, () => group.acks.length >= wanted, 3000);
}

export const epochs = (replica: SimulatedReplica): string =>
  (replica.host.files.readAll('/store/epochFileCheckpoint')?.toString() ?? '').split('\n').slice(2).join(' ').trim();

export const allCaughtUp = (group: Group): boolean => {
  const running = group.replicas.filter((replica) => replica.running);
  const end = running[0]?.log.maxOffset();
  return running.every((replica) => replica.log.maxOffset() === end && replica.log.confirmOffset() === end);
};

export const inSet = (group: Group, count: number) => (): boolean => group.state.set.length === count;
