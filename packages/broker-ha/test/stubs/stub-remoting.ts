import {
  RequestCode,
  ResponseCode,
  writeJson,
  type ExtFields,
  type OutgoingRequest,
  type RemotingCommand,
} from '@batonmq/remoting';

export const OWN_ID = 2;

export function command(extFields: ExtFields = {}, body?: object): RemotingCommand {
  return { code: ResponseCode.SUCCESS, extFields, body: body && writeJson(body) } as RemotingCommand;
}

export const failure = (code: number): RemotingCommand => ({ ...command(), code });

/** A controller's statement of the master. Broker `id` has the address `broker-<id>:10911`. */
export function masterIs(
  id: number,
  masterEpoch: number,
  syncStateSet = [id],
  extensions: ExtFields = {},
): RemotingCommand {
  const fields = { masterBrokerId: id, masterAddress: `broker-${id}:10911`, masterEpoch, ...extensions };
  return command(fields, { syncStateSet, syncStateSetEpoch: masterEpoch });
}

const responding = (response: RemotingCommand) => jest.fn(async (_fields: ExtFields, _address: string) => response);

/** A remoting client with one mock for each kind of request. By default, the controller names broker 1 as master. */
export function stubRemoting(assignment = masterIs(1, 3)) {
  const peers = {
    findLeader: responding(command({ isLeader: true })),
    nextId: responding(command({ nextBrokerId: OWN_ID })),
    applyId: responding(command()),
    register: responding(assignment),
    heartbeat: responding(command()),
    poll: responding(assignment),
    elect: responding(assignment),
    alterSet: responding(failure(ResponseCode.SYSTEM_ERROR)),
    replicas: responding(failure(ResponseCode.SYSTEM_ERROR)),
    haInfo: responding(command({ masterHaAddress: 'broker-1:10912' })),
    epochs: responding(failure(ResponseCode.SYSTEM_ERROR)),
    watchdog: responding(command()),
  };
  const byCode: Record<number, typeof peers.poll> = {
    [RequestCode.CONTROLLER_GET_METADATA_INFO]: peers.findLeader,
    [RequestCode.CONTROLLER_GET_NEXT_BROKER_ID]: peers.nextId,
    [RequestCode.CONTROLLER_APPLY_BROKER_ID]: peers.applyId,
    [RequestCode.CONTROLLER_REGISTER_BROKER]: peers.register,
    [RequestCode.BROKER_HEARTBEAT]: peers.heartbeat,
    [RequestCode.CONTROLLER_GET_REPLICA_INFO]: peers.poll,
    [RequestCode.CONTROLLER_ELECT_MASTER]: peers.elect,
    [RequestCode.CONTROLLER_ALTER_SYNC_STATE_SET]: peers.alterSet,
    [RequestCode.CONTROLLER_GET_SYNC_STATE_DATA]: peers.replicas,
    [RequestCode.EXCHANGE_BROKER_HA_INFO]: peers.haInfo,
    [RequestCode.GET_BROKER_EPOCH_CACHE]: peers.epochs,
    [RequestCode.BROKER_WATCHDOG_HEARTBEAT]: peers.watchdog,
  };

  const invoke = (address: string, { code, header = {} }: OutgoingRequest) => byCode[code]!(header, address);
  const subscription = () => jest.fn((_listener: (address: string) => void) => () => {});
  const remoting = {
    invoke,
    invokeOnNewConnection: invoke,
    oneway: async (address: string, request: OutgoingRequest) => void invoke(address, request),
    closeAddress: jest.fn((_address: string, _last?: OutgoingRequest) => {}),
    onConnected: subscription(),
    onConnectionLost: subscription(),
    keepWhenSilent: () => {},
    frameOf: () => Buffer.alloc(0),
  };
  return { remoting, peers, lastHeartbeat: () => peers.heartbeat.mock.lastCall?.[0] };
}
