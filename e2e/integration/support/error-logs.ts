// oxlint-disable-next-line @nx/enforce-module-boundaries -- Jest setup code is shared but not published
export * from '../../../packages/testing/test/error-logs';
