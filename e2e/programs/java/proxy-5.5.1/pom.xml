<?xml version="1.0" encoding="UTF-8"?>
<!-- RocketMQ's own proxy, alone or with a broker in its process, and a name server for it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>batonmq.e2e</groupId>
    <artifactId>programs</artifactId>
    <version>0</version>
  </parent>
  <artifactId>proxy</artifactId>
  <version>5.5.1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-proxy</artifactId>
      <version>5.5.1</version>
    </dependency>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-namesrv</artifactId>
      <version>5.5.1</version>
    </dependency>
  </dependencies>
</project>
