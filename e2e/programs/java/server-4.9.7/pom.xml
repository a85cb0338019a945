<?xml version="1.0" encoding="UTF-8"?>
<!-- RocketMQ's own name server and broker, as many clusters still run them. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>batonmq.e2e</groupId>
    <artifactId>programs</artifactId>
    <version>0</version>
  </parent>
  <artifactId>server</artifactId>
  <version>4.9.7</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-namesrv</artifactId>
      <version>4.9.7</version>
    </dependency>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-broker</artifactId>
      <version>4.9.7</version>
    </dependency>
  </dependencies>
</project>
