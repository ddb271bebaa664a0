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
  <artifactId>integration-tests-boot-4</artifactId>
  <description>The integrations in an application of Spring Boot 4.0</description>

  <!-- What Spring Boot manages and the project's own parent does, too. -->
  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <spring-boot.version>${spring-boot-4.version}</spring-boot.version>
    <micrometer.version>1.16.0</micrometer.version>
    <logback.version>1.5.21</logback.version>
    <assertj.version>3.27.6</assertj.version>
    <commons-lang3.version>3.19.0</commons-lang3.version>
    <!-- The application's own grpc-netty. Later versions need a newer Netty than this Spring Boot has. -->
    <grpc.version>1.85.1</grpc.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- The version that Spring Boot manages rejects engines before Docker 25, such as Debian 12's. -->
      <dependency>
        <groupId>org.testcontainers</groupId>
        <artifactId>testcontainers</artifactId>
        <version>${testcontainers.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- Its auto-configuration has a module of its own in this line. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-liquibase</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
