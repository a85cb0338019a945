import { optionalText } from '../key-spec';

/** Where a broker or controller runs. Read by `mqadmin doctor` and `switchMasters`; elections ignore it. */
export const placementKeys = {
  zoneName: optionalText({ doc: 'availability zone; `ROCKETMQ_ZONE` and `-Drocketmq.zone` override it' }),
  machineName: optionalText({ doc: 'machine that this node shares with others; default: the host of its address' }),
};
