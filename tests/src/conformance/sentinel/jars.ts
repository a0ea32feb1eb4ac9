/**
 * Downloads releases of Sentinel's client from Maven Central into `.cache/maven`.
 *
 * @module
 */

import { mavenJar } from '../programs.ts'

const COMMON = ['core', 'transport-common', 'datasource-extension', 'parameter-flow-control']
const SPRING = ['core', 'jcl', 'beans', 'context', 'aop', 'expression', 'web', 'webmvc']
const HTTP_CLIENT = [
  'org/apache/httpcomponents/httpclient/4.5.3',
  'org/apache/httpcomponents/httpcore/4.4.5',
  'commons-logging/commons-logging/1.2',
]

const sentinel = (version: string, transport: string): string[] => [
  ...[...COMMON, transport].map((part) => `com/alibaba/csp/sentinel-${part}/${version}`),
  'com/googlecode/concurrentlinkedhashmap/concurrentlinkedhashmap-lru/1.4.2',
]

const RELEASES = {
  current: [...sentinel('1.8.8', 'transport-simple-http'), 'com/alibaba/fastjson/1.2.83'],
  cluster: [
    ...sentinel('1.8.8', 'transport-simple-http'),
    ...['common', 'client', 'server'].map(
      (part) => `com/alibaba/csp/sentinel-cluster-${part}-default/1.8.8`,
    ),
    'com/alibaba/fastjson/1.2.83',
    'io/netty/netty-all/4.1.31.Final',
  ],
  old: [...sentinel('1.6.3', 'transport-simple-http'), 'com/alibaba/fastjson/1.2.56'],
  netty: [
    ...sentinel('1.8.0', 'transport-netty-http'),
    'com/alibaba/fastjson/1.2.71',
    'io/netty/netty-all/4.1.31.Final',
    ...HTTP_CLIENT,
  ],
  spring: [
    ...sentinel('1.8.8', 'transport-spring-mvc'),
    'com/alibaba/fastjson/1.2.83',
    ...SPRING.map((part) => `org/springframework/spring-${part}/5.3.31`),
    'org/springframework/boot/spring-boot/2.7.18',
    'org/springframework/boot/spring-boot-autoconfigure/2.7.18',
    'org/apache/tomcat/embed/tomcat-embed-core/9.0.83',
    'jakarta/annotation/jakarta.annotation-api/1.3.5',
    ...HTTP_CLIENT,
  ],
}

export type Release = keyof typeof RELEASES

export async function classPathOf(release: Release): Promise<string> {
  return (await Promise.all(RELEASES[release].map(mavenJar))).join(':')
}
