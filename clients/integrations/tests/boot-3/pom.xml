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
  <artifactId>integration-tests-boot-3</artifactId>
  <description>The integrations in an application of Spring Boot 3.5</description>

  <!-- What Spring Boot manages and the project's own parent does, too. -->
  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <spring-boot.version>${spring-boot-3.version}</spring-boot.version>
    <micrometer.version>1.15.4</micrometer.version>
    <logback.version>1.5.18</logback.version>
    <assertj.version>3.27.4</assertj.version>
    <!-- The application's own grpc-netty. Later versions need a newer Netty than this Spring Boot has. -->
    <grpc.version>1.85.1</grpc.version>
  </properties>
</project>
