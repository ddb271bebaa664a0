<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.leasehold</groupId>
    <artifactId>leasehold</artifactId>
    <version>0.6.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>lease-testkit-junit</artifactId>
  <packaging>pom</packaging>
  <name>Leasehold test kit: default JUnit</name>
  <description>Provides JUnit's API to users of the test kit who do not declare JUnit themselves</description>

  <!-- Maven takes the nearest version of a library, and the first of equally near ones. This POM puts the kit's version
       one level further away than that of a project's junit-jupiter, whose engine needs the API of its own version. -->
  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
    </dependency>
  </dependencies>
</project>
