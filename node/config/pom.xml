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
  <artifactId>millrace-config</artifactId>
  <name>Millrace :: config</name>
  <description>A node's settings, and the list of its features.</description>
  <properties>
    <forbidden.apis.skip>false</forbidden.apis.skip>
  </properties>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-sharing</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-trash</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-tiering</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-linking</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-virtual</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-metadata</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
