export * from 'batonmq/client';
