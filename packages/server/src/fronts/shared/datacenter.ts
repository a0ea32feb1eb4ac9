/** The name of Consul's only data centre. It is the same on all nodes, since clients change nodes. */
export const DATACENTER = 'dc1'
