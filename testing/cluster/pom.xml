<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.diagon</groupId>
    <artifactId>diagon-parent</artifactId>
    <version>1.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>cluster-tests</artifactId>
  <name>Diagon Search: cluster tests</name>

  <properties>
    <banned.services>none:none</banned.services>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.diagon</groupId>
      <artifactId>master-service</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.diagon</groupId>
      <artifactId>coordinator-service</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.diagon</groupId>
      <artifactId>datanode-service</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.dylibso.chicory</groupId>
      <artifactId>wabt</artifactId>
      <version>${chicory.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.diagon</groupId>
      <artifactId>test-kit</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Only for the order of the build: NoticeTest reads the jars of this module. -->
    <dependency>
      <groupId>io.diagon</groupId>
      <artifactId>diagon-embeddings</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.trino.tpch</groupId>
      <artifactId>tpch</artifactId>
      <version>1.4</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <!-- Only TpchTest needs this large download -->
    <profile>
      <id>duckdb</id>
      <activation>
        <property>
          <name>env.DIAGON_SUITE</name>
          <value>full</value>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>org.duckdb</groupId>
          <artifactId>duckdb_jdbc</artifactId>
          <version>2.0.1.0</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <properties>
            <configurationParameters>junit.jupiter.testclass.order.default = io.diagon.testing.FewestNodeStarts</configurationParameters>
          </properties>
          <environmentVariables>
            <!-- The tests remove their containers themselves, so the image of Ryuk is not needed. -->
            <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
            <!-- The Docker daemon runs on this machine, even if the tests run in a container. -->
            <TESTCONTAINERS_HOST_OVERRIDE>localhost</TESTCONTAINERS_HOST_OVERRIDE>
          </environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
