<?xml version="1.0" encoding="UTF-8"?>
<!-- A Spring Cloud Stream application with Spring Cloud Alibaba's RocketMQ binder and the client version that the binder selects. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>batonmq.e2e</groupId>
    <artifactId>programs</artifactId>
    <version>0</version>
  </parent>
  <artifactId>spring-cloud-stream</artifactId>
  <version>2023.0.3.3</version>
  <packaging>pom</packaging>
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>3.2.12</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>
  <dependencies>
    <dependency>
      <groupId>com.alibaba.cloud</groupId>
      <artifactId>spring-cloud-starter-stream-rocketmq</artifactId>
      <version>2023.0.3.3</version>
    </dependency>
  </dependencies>
</project>
