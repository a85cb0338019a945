import type { RequestDeclaration } from '@batonmq/protocol';

/** Whether a request is an administrative change that the master makes for its whole replica group. */
export const isChange = (type: RequestDeclaration | undefined): boolean =>
  type?.servedBy === 'master' && type.describeChange !== undefined;
