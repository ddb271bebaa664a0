<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.leasehold</groupId>
    <artifactId>beside-grpc</artifactId>
    <version>0.4.0</version>
  </parent>
  <artifactId>beside-older-grpc</artifactId>
  <description>The client in a project that has an older gRPC, Netty and protobuf</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <grpc.version>1.58.0</grpc.version>
    <protobuf.version>3.21.12</protobuf.version>
    <netty.version>4.1.93.Final</netty.version>
  </properties>
</project>
