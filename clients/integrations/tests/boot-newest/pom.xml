<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.leasehold</groupId>
    <artifactId>integration-tests</artifactId>
    <version>0.7.0</version>
  </parent>
  <artifactId>integration-tests-boot-newest</artifactId>
  <description>The integrations in an application of the newest Spring Boot</description>

  <!-- What Spring Boot manages and the project's own parent does, too. -->
  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <spring-boot.version>4.2.1</spring-boot.version>
    <micrometer.version>1.18.1</micrometer.version>
    <logback.version>1.6.8</logback.version>
    <commons-lang3.version>3.21.0</commons-lang3.version>
    <grpc.version>1.84.1</grpc.version>
    <protobuf.version>4.36.2</protobuf.version>
  </properties>

  <dependencies>
    <!-- Its auto-configuration has a module of its own in this line. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-liquibase</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
