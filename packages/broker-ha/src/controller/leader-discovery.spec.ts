import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { holdNext, resultOf } from '../../test/stubs/calls';
import { brokerMachine } from '../../test/stubs/broker-machine';
import { command, failure, stubRemoting } from '../../test/stubs/stub-remoting';
import { ControllerClient } from './controller-client';

const POLL = { code: RequestCode.CONTROLLER_GET_REPLICA_INFO };
const FIRST = 'first:9878';
const SECOND = 'second:9878';

async function clientOf(firstLeader: string) {
  const broker = brokerMachine();
  const { remoting, peers } = stubRemoting();
  const client = new ControllerClient(
    broker.host,
    remoting,
    { controllerAddr: `${FIRST};${SECOND}`, silenceMs: 3000 },
    () => {},
  );
  const setLeader = (leader: string): void => {
    peers.findLeader.mockImplementation(async (_fields, address) =>
      command({ isLeader: address === leader, controllerLeaderAddress: leader }),
    );
  };
  setLeader(firstLeader);
  await client.findLeader();
  return { ...broker, peers, client, setLeader };
}

it.each<[string, (poll: jest.Mock) => unknown]>([
  ['denies being the leader', (poll) => poll.mockResolvedValueOnce(failure(ResponseCode.CONTROLLER_NOT_LEADER))],
  ['fails', (poll) => poll.mockRejectedValueOnce(new Error('closed'))],
  ['hangs', holdNext],
])('a request moves to the new leader if the former one %s', async (_name, breakNext) => {
  const { client, peers, setLeader, world, pendingTimers } = await clientOf(FIRST);
  setLeader(SECOND);
  breakNext(peers.poll);

  const response = resultOf(client.call(POLL));
  await world.run(500);

  expect(peers.poll.mock.calls.map(([, address]) => address)).toEqual([FIRST, SECOND]);
  expect(response).toHaveBeenCalled();
  expect(pendingTimers()).toBe(0);
});

it('a leader that controllerAddr lacks receives heartbeats too', async () => {
  const { client, peers } = await clientOf('third:9878');

  client.heartbeat({ code: RequestCode.BROKER_HEARTBEAT });

  expect(peers.heartbeat.mock.calls.map(([, address]) => address)).toEqual([FIRST, SECOND, 'third:9878']);
});
