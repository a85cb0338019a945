export { NodeProxy } from '@batonmq/proxy-node';
export { program } from './program';
