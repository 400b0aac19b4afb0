<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.diagon</groupId>
    <artifactId>diagon-parent</artifactId>
    <version>1.1.0</version>
  </parent>
  <artifactId>standalone</artifactId>
  <name>Diagon Search: all roles in one process</name>

  <properties>
    <banned.services>none:none</banned.services>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.diagon</groupId>
      <artifactId>master-service</artifactId>
    </dependency>
    <dependency>
      <groupId>io.diagon</groupId>
      <artifactId>coordinator-service</artifactId>
    </dependency>
    <dependency>
      <groupId>io.diagon</groupId>
      <artifactId>datanode-service</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-inprocess</artifactId>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
