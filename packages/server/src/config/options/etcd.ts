/**
 * The options of a catalog that is stored in etcd.
 *
 * @module
 */

import { list, optionalPath, optionalText, text } from '../field-notes.ts'

/** One endpoint is enough; the node uses the others when that endpoint fails. */
const ENDPOINTS_MAX = 16

const ETCD_URL_FORM =
  'http://HOST:PORT, https://HOST:PORT or unix:/PATH, such as http://10.0.0.5:2379'

export const ETCD_FIELDS = {
  etcd: list({
    agreement: 'verified',
    maxItems: ENDPOINTS_MAX,
    description:
      'Endpoints of the etcd cluster that stores the catalog. Replaces `engine`; several nodes can share one etcd. The node uses one endpoint at a time, and switches to the next when that endpoint fails. If etcd has authentication enabled, set `etcdUser`.',
    placeholder: 'URL,…',
    form: `a list or a comma-separated string of at most ${ENDPOINTS_MAX} addresses, each ${ETCD_URL_FORM}`,
    changing: 'The node uses the catalog that this etcd contains. The old catalog is not copied.',
  }),
  etcdPrefix: text({
    agreement: 'must',
    default: '/rollcall',
    minLength: 2,
    maxLength: 200,
    pattern: '^(/[A-Za-z0-9._-]+)+$',
    description: 'Prefix of every key in etcd, so that other applications can share the cluster.',
    placeholder: 'PREFIX',
    form: 'one or more parts of A-Z a-z 0-9 . _ -, each after a slash, at most 200 characters in all',
    changing: 'The node uses the catalog under the new prefix. The old catalog stays in etcd.',
  }),
  etcdUser: optionalText({
    agreement: 'own',
    minLength: 3,
    maxLength: 1_024,
    pattern: '^[!-9;-~]+:[!-~]+$',
    description:
      'User name and password for etcd, separated by a colon. The user needs a role that can read and write the prefix. Prefer the configuration file or an environment variable: a command line is visible to every user of the machine.',
    placeholder: 'NAME:PASSWORD',
    form: 'NAME:PASSWORD of at most 1024 visible ASCII characters without spaces, and not the mask ****',
    changing: 'The node uses the new user from its next start on.',
    secret: true,
  }),
  etcdCa: optionalPath({
    agreement: 'own',
    description: 'PEM file with the CAs that the node trusts for `https:` endpoints of etcd.',
    defaultText: 'the CAs that Node.js trusts',
    changing: 'The node refuses to connect to an etcd with a certificate from any other CA.',
  }),
  etcdCert: optionalPath({
    agreement: 'own',
    description:
      'PEM file with the client certificate that this node presents to etcd; needs `etcdKey`.',
    changing: 'The node presents the new certificate from its next start on.',
  }),
  etcdKey: optionalPath({
    agreement: 'own',
    description: 'PEM file with the private key of `etcdCert`.',
    changing: 'The key has to match the certificate.',
  }),
}

/** Normalizes the address of an etcd endpoint; undefined when the text is not one. */
export function parseEtcdUrl(text: string): string | undefined {
  if (/^unix:\/[^\s]+$/.test(text)) return text
  if (!/^https?:\/\/[^/?#@\s]+\/?$/.test(text) || !URL.canParse(text)) return undefined
  const { protocol, hostname, port } = new URL(text)
  if (port === '' && !/:(80|443)\/?$/.test(text)) return undefined
  return `${protocol}//${hostname}:${port || (protocol === 'https:' ? '443' : '80')}`
}
