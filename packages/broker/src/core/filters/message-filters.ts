import type { MessageFilter } from '@batonmq/broker-store';
import { MAX_EXPRESSION_LENGTH } from '@batonmq/protocol';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import { tagFilter } from './tag-filter';

/** @returns undefined when everything matches @throws RequestRejected when the expression is wrong */
export type CompileFilter = (expression: string | undefined) => MessageFilter | undefined;

/** Size of the compiled filter cache. Each subscription needs one entry. */
const MAX_KEPT = 4096;
/** Total length of the cached expressions. */
const MAX_KEPT_CHARS = 4 << 20;

/** Compiles and caches message filters by expression type. `TAG` is built in. */
export class MessageFilters {
  private readonly compilers = new Map<string, CompileFilter>([['TAG', tagFilter]]);
  private readonly kept = new Map<string, MessageFilter | undefined>();
  private keptChars = 0;

  add(expressionType: string, compile: CompileFilter): void {
    this.compilers.set(expressionType, compile);
  }

  /** @throws RequestRejected for an unsupported expression type */
  compilerOf(expressionType: string | undefined): CompileFilter {
    const type = expressionType || 'TAG';
    const compile = this.compilers.get(type);
    if (compile !== undefined) return compile;
    const remark = `the broker does not support consumer to filter message by ${type}`;
    throw new RequestRejected(ResponseCode.SYSTEM_ERROR, remark);
  }

  /** @throws RequestRejected for an unsupported type or an invalid expression */
  compile(expressionType: string | undefined, expression: string | undefined): MessageFilter | undefined {
    const type = expressionType || 'TAG';
    if (type === 'TAG' && (expression === undefined || expression === '*')) return undefined;
    if (expression !== undefined && expression.length > MAX_EXPRESSION_LENGTH) {
      const remark = `the expression has ${expression.length} characters, at most ${MAX_EXPRESSION_LENGTH} are allowed`;
      throw new RequestRejected(ResponseCode.SUBSCRIPTION_PARSE_FAILED, remark);
    }
    const key = `${type} ${expression ?? ''}`;
    if (this.kept.has(key)) return this.kept.get(key);
    const filter = this.compilerOf(type)(expression);
    this.kept.set(key, filter);
    this.keptChars += key.length;
    for (const oldest of this.kept.keys()) {
      if (this.kept.size <= MAX_KEPT && this.keptChars <= MAX_KEPT_CHARS) break;
      this.kept.delete(oldest);
      this.keptChars -= oldest.length;
    }
    return filter;
  }
}
