import type { Finding } from '@batonmq/admin';

const MEANINGS: Readonly<Record<string, string>> = {
  ENOSPC: '磁盘已满',
  EDQUOT: '磁盘配额已用完',
  EMFILE: '打开的文件过多',
  EROFS: '文件系统只读',
  EIO: '磁盘故障',
  EACCES: '权限不足',
  ENOTFOUND: '无法解析主机名',
};

/** A line of a finding's evidence. The server's own words stay as they are, so that they can be searched in its log. */
export function chineseQuotation(quotation: Finding['quotations'][number]): string {
  const { address } = quotation;
  if ('setting' in quotation) {
    const { text, key, line } = quotation.setting;
    const place = [key, line && `第 ${line} 行`].filter(Boolean).join('，');
    return `${address} 启动时提示：“${text}”${place && `（${place}）`}`;
  }
  const { text, code, count, agoMs } = quotation.logged;
  const cause = code === undefined ? '' : `［${[code, MEANINGS[code]].filter(Boolean).join('：')}］`;
  return `${address} 记录了“${text}”${cause}共 ${count} 次，最近一次在 ${Math.round(agoMs / 1000)} 秒前`;
}
