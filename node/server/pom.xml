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
  <artifactId>millrace-server</artifactId>
  <name>Millrace :: server</name>
  <description>The Kafka API handlers, and the assembly of a node.</description>
  <properties>
    <forbidden.apis.skip>false</forbidden.apis.skip>
  </properties>
  <dependencies>
    <!-- Early on the class path: loading its native libraries opens every jar before them. -->
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-runtime</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-management</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-fuzz</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-network</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-virtual</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-metadata</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
