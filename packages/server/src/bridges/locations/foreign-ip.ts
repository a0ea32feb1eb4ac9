import { isForeignOf, TextFields } from '../../instances/index.ts'

const IP_ADDRESS = new TextFields(['ipAddr'])

/** Returns the IP address that a Eureka client registers beside its host name. */
export function foreignIpOf(foreign: string): string | undefined {
  return isForeignOf('eureka', foreign) ? IP_ADDRESS.read(foreign)[0] : undefined
}
