<?xml version="1.0" encoding="UTF-8"?>
<!-- The Helm chart as Helm itself packs it. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>chart</id>
  <formats>
    <format>tgz</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <fileSets>
    <fileSet>
      <directory>${project.basedir}/../helm/leasehold</directory>
      <outputDirectory>leasehold</outputDirectory>
    </fileSet>
  </fileSets>
</assembly>
