<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.leasehold</groupId>
    <artifactId>leasehold</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>leasehold-integrations</artifactId>
  <packaging>pom</packaging>
  <name>Leasehold integrations</name>
  <description>The client in Java frameworks: one thin artifact for each, compiled against the oldest release it works with</description>

  <!-- A framework is always the user's own, so it is "provided" everywhere. -->
  <modules>
    <module>shedlock</module>
    <module>spring-integration</module>
    <module>liquibase</module>
    <module>spring-boot</module>
    <module>spring-boot-health-3</module>
    <module>spring-boot-health-4</module>
    <module>spring-boot-starter</module>
    <module>testcontainers</module>
  </modules>

  <dependencyManagement>
    <dependencies>
      <!-- As users get it: one jar, with what it needs inside. -->
      <dependency>
        <groupId>io.leasehold</groupId>
        <artifactId>lease-client</artifactId>
        <version>${project.version}</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>net.javacrumbs.shedlock</groupId>
        <artifactId>shedlock-core</artifactId>
        <version>${shedlock.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.integration</groupId>
        <artifactId>spring-integration-core</artifactId>
        <version>${spring-integration.version}</version>
      </dependency>
      <dependency>
        <groupId>org.liquibase</groupId>
        <artifactId>liquibase-core</artifactId>
        <version>${liquibase.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.code.findbugs</groupId>
        <artifactId>jsr305</artifactId>
        <version>3.0.2</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
