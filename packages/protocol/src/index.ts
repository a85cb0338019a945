/** The declarations of all standard requests, for example `Requests.SendMessageV2`. */
export * as Requests from './requests';
export { defineRequest, type ChangeDescription, type RequestDeclaration } from './define-request';
export { requestCatalog, standardRequests, type RequestCatalog } from './catalog';
export { onGroup, onTopic, readCluster, updateCluster } from './permissions';

export { bytesBody, jsonBody, textBody } from './bodies/codecs';
export type { MessageQueue, TopicRouteData } from './bodies/routes';
export type { SubscriptionData } from './bodies/clients';
export type { GroupConfig, TopicConfig } from './bodies/metadata';

export { pullRequests, sendRequests } from './families';
export { parsePopHandle, type PopHandle } from './pop/handle';
export { withHandles, type PoppedMessage } from './pop/offset-info';
