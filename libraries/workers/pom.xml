<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.diagon</groupId>
    <artifactId>diagon-parent</artifactId>
    <version>1.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>diagon-workers</artifactId>
  <name>Diagon Search: child processes for open-ended work</name>

  <dependencies>
    <dependency>
      <groupId>io.diagon</groupId>
      <artifactId>diagon-protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>io.diagon</groupId>
      <artifactId>test-kit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
