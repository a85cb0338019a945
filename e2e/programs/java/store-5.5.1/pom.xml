<?xml version="1.0" encoding="UTF-8"?>
<!-- RocketMQ's message store alone, driven by the programs of ../store. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>batonmq.e2e</groupId>
    <artifactId>programs</artifactId>
    <version>0</version>
  </parent>
  <artifactId>store</artifactId>
  <version>5.5.1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-store</artifactId>
      <version>5.5.1</version>
    </dependency>
  </dependencies>
</project>
