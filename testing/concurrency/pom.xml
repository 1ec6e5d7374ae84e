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
  <artifactId>millrace-concurrency</artifactId>
  <name>Millrace :: concurrency</name>
  <description>Thread schedules of shared classes, explored with Fray.</description>
  <properties>
    <fray.version>0.9.2</fray.version>
  </properties>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.pastalab.fray</groupId><artifactId>fray-core</artifactId><version>${fray.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.pastalab.fray</groupId><artifactId>fray-jvmti-linux-x8664</artifactId><version>${fray.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.pastalab.fray.instrumentation</groupId><artifactId>fray-instrumentation-jdk</artifactId><version>${fray.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.pastalab.fray.instrumentation</groupId><artifactId>fray-instrumentation-agent</artifactId><version>${fray.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-virtual</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- Without main sources, target/classes is on the class path but does not exist. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append"><arg>-Xlint:-path</arg></compilerArgs>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
