// oxlint-disable-next-line @nx/enforce-module-boundaries -- test code is shared but not published
export * from '../../../packages/testing/test/depth';
