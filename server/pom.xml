<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.millrace</groupId>
    <artifactId>millrace</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>millrace-server</artifactId>
  <name>Millrace :: server</name>
  <description>Listeners, framing, one handler class an API, configuration, the node's assembly.</description>
  <properties>
    <forbidden.apis.skip>false</forbidden.apis.skip>
  </properties>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-coordination</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-sharing</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-tiering</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-linking</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-network</artifactId></dependency>
    <dependency><groupId>org.apache.datasketches</groupId><artifactId>datasketches-java</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-fuzz</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
