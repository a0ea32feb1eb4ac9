/**
 * Recognizes IP addresses, also in a browser.
 *
 * @module
 */

const OCTET = '(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)'
export const IPV4 = new RegExp(`^${OCTET}(?:\\.${OCTET}){3}$`)

/** The address may have a zone such as `%eth0`, and a prefix length such as `/24`. */
export function isIp(text: string): boolean {
  const [, address = '', bits = '0'] = /^([^/%]+)(?:%[\w.-]+)?(?:\/(\d{1,3}))?$/.exec(text) ?? []
  if (!address.includes(':')) return IPV4.test(address) && Number(bits) <= 32
  return /^[\da-f:.]+$/i.test(address) && URL.canParse(`http://[${address}]`) && Number(bits) <= 128
}
