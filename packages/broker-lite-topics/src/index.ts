export { liteTopics } from './lite-topics';
