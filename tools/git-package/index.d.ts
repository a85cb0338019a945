export * from 'batonmq';
