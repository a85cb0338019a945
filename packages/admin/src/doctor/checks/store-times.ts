import { finding, type Check } from '../finding';

/** The clock of a former master may have been ahead by a little, which soon passes. */
const AHEAD_MS = 60_000;

/** Store times never decrease (decision 17). Only a master is asked, because its clock is the one that stamps. */
export const frozenStoreTimes: Check = ({ brokers }) =>
  brokers.flatMap(({ brokerId, brokerName: name, address, status }) => {
    if (brokerId !== 0 || !(Number(status?.get('storeTimeAheadMs')) > AHEAD_MS)) return [];
    const time = status?.get('lastMessageTime') ?? '';
    return finding('store-times-ahead', `store times of ${name}`, { name, address, time });
  });
