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
  <artifactId>millrace-connect</artifactId>
  <name>Millrace :: connect</name>
  <description>Kafka Connect workers and change data capture.</description>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-toolkit</artifactId></dependency>
    <!-- For cli.cdc.plugin, which runs in a Connect worker beside the downloaded Debezium. -->
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>connect-api</artifactId><version>${kafka.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.debezium</groupId><artifactId>debezium-api</artifactId><version>3.8.0.Final</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
</project>
