/**
 * Header field for incremental registration (BatonMQ extension, namesrv.md 18): the version of the group's topics that
 * a delta applies to.
 */
export const TOPICS_SINCE = 'batonTopicsSince';
/** Header field: the version after the delta. In a response, the version that the name server has. */
export const TOPICS_UP_TO = 'batonTopicsUpTo';
/** Header field: 'true' if more chunks follow. */
export const TOPICS_MORE = 'batonTopicsMore';

/** The version reported by a name server that needs a full registration. */
export const NO_TOPICS = 'none';
