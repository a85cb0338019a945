export { composeProxy, defaultProxyFile, proxySchemas, rejectLocalWorkers } from './compose-proxy';
export { NodeProxy } from './node-proxy';
