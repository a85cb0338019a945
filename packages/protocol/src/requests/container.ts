import { RequestCode, int64, optional, text } from '@batonmq/remoting';
import { defineRequest } from '../define-request';
import { updateCluster } from '../permissions';

// Requests to a broker container. It also serves GetBrokerConfig and UpdateBrokerConfig, for its own keys.

/** Starts a broker from a file on the container's machine. @source AddBrokerRequestHeader */
export const AddBroker = defineRequest({
  code: RequestCode.ADD_BROKER,
  header: { configPath: optional(text()) },
  servedBy: 'container',
  retry: 'never',
  permissions: [updateCluster],
  audit: (details) => ({ details }),
});

/**
 * Stops a broker. Fails with BROKER_NOT_EXIST if the container has no such broker.
 * @source RemoveBrokerRequestHeader
 */
export const RemoveBroker = defineRequest({
  code: RequestCode.REMOVE_BROKER,
  header: { brokerClusterName: text(), brokerName: text(), brokerId: int64() },
  servedBy: 'container',
  retry: 'never',
  permissions: [updateCluster],
  audit: ({ brokerName, ...details }) => ({ resource: `Broker:${brokerName}`, details }),
});
