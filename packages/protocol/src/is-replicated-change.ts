import type { RequestDeclaration } from './define-request';

/** Whether a request is an administrative change that the master makes for its whole replica group. */
export const isReplicatedChange = (type: RequestDeclaration | undefined): boolean =>
  type?.servedBy === 'master' && type.describeChange !== undefined;
