import type { Broker } from '@batonmq/broker';
import { ResponseCode, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';

/** The first BatonMQ-specific request code. */
const FIRST_OF_OURS = 30_000;

/** Header fields unknown to RocketMQ's brokers. */
const EXTENSIONS = [
  'linkProof',
  'linkProven',
  'provenBrokerId',
  'acceptsElections',
  'hasLostTail',
  'acceptedEpoch',
  'resignedEpoch',
  'heldConfirmOffset',
];

/** Makes a broker emulate RocketMQ's protocol, without BatonMQ's requests and fields. */
export function useRocketMqProtocol({ core }: Broker): void {
  core.requests.intercept(({ code, extFields }) => {
    for (const name of EXTENSIONS) Reflect.deleteProperty(extFields, name);
    if (code < FIRST_OF_OURS) return undefined;
    return { code: ResponseCode.REQUEST_CODE_NOT_SUPPORTED, remark: ` request type ${code} not supported` };
  });
  const { remoting, group } = core;
  const epochCache = group.epochCache.bind(group);
  group.epochCache = () => Buffer.from(String(epochCache()).replace(/"electionSettings":\{.*?\},/, ''));
  const invoke = remoting.invoke.bind(remoting);
  remoting.invoke = (address: string, request: OutgoingRequest, ...rest): Promise<RemotingCommand> => {
    const header = Object.fromEntries(
      Object.entries(request.header ?? {}).filter(([name]) => !EXTENSIONS.includes(name)),
    );
    return invoke(address, { ...request, header }, ...rest);
  };
}
