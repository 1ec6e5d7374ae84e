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
  <artifactId>millrace-replication</artifactId>
  <name>Millrace :: replication</name>
  <description>Partitions: leader state, high watermark, fetch sessions, log directories.</description>
  <properties>
    <forbidden.apis.skip>false</forbidden.apis.skip>
  </properties>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-directories</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-metadata</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-virtual</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-metadata</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
