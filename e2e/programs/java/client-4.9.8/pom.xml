<?xml version="1.0" encoding="UTF-8"?>
<!-- The official client, 4.9 line, as an application would depend on it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>batonmq.e2e</groupId>
    <artifactId>programs</artifactId>
    <version>0</version>
  </parent>
  <artifactId>client</artifactId>
  <version>4.9.8</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-client</artifactId>
      <version>4.9.8</version>
    </dependency>
  </dependencies>
</project>
