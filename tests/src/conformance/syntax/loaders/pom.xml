<!-- Spring Boot's loaders of configuration files, with the version of SnakeYAML that it selects. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>rollcall</groupId>
  <artifactId>loaders</artifactId>
  <version>1</version>
  <properties>
    <boot>3.5.16</boot>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter</artifactId>
      <version>${boot}</version>
    </dependency>
  </dependencies>
</project>
