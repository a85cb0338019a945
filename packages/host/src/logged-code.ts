import type { Fields } from './host';

const CODE = /^([A-Z][A-Z0-9_]{1,39}|\d{1,5})$/;

/** The code of a log line, from its `errorFields`. Their text is never searched, because it may quote a client. */
export function loggedCode(fields: Fields): string | undefined {
  const code = fields['systemCode'] ?? fields['code'];
  const text = typeof code === 'string' || typeof code === 'number' ? String(code) : '';
  return CODE.test(text) ? text : undefined;
}
