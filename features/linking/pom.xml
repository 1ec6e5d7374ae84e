<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.millrace</groupId>
    <artifactId>millrace</artifactId>
    <version>0.9.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>millrace-linking</artifactId>
  <name>Millrace :: linking</name>
  <description>Links between clusters: mirrors, planned switches and failover.</description>
  <properties>
    <forbidden.apis.skip>false</forbidden.apis.skip>
  </properties>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-spi</artifactId></dependency>
  </dependencies>
</project>
