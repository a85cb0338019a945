export * from 'batonmq/testing';
