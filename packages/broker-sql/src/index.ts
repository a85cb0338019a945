export { sqlFilters } from './sql-filters';
export { SqlFilter } from './sql-filter';
export { SqlError, type SqlErrorCode } from './errors';
