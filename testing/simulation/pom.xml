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
  <artifactId>millrace-simulation</artifactId>
  <name>Millrace :: simulation</name>
  <description>The virtual world run as a whole cluster in one thread.</description>
  <properties>
    <simulation.args/>
    <!-- Less time in the compiler, as for `millrace sim`: see io.millrace.cli.sim.Sim. -->
    <simulation.jit>-XX:MetaspaceSize=512m -XX:ReservedCodeCacheSize=512m -XX:FreqInlineSize=80 -XX:InlineSmallCode=1000 -XX:MaxInlineLevel=8</simulation.jit>
    <!-- Identity hashes that depend on nothing: see RunLoader. -->
    <test.jvm.args>-XX:+UnlockExperimentalVMOptions -XX:hashCode=2 -Xms1g -Xmx2g ${simulation.jit} -Djava.util.logging.config.file=${project.basedir}/src/test/resources/quiet-logging.properties ${simulation.args}</test.jvm.args>
  </properties>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-server</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-virtual</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-toolkit</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-fuzz</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk14</artifactId><scope>test</scope></dependency>
  </dependencies>
  <profiles>
    <!-- Ten virtual days of fresh seeds of the whole matrix, for the night: some three hours on two
         cores. What fails is in target/simulation-failures. -->
    <profile>
      <id>sim-long</id>
      <properties>
        <simulation.args>-Dsimulation.virtual.days=10 -Xmx3g</simulation.args>
        <test>ClusterSimulationTest#holdsOverTheWholeMatrix,DaysTest</test>
      </properties>
    </profile>
  </profiles>
</project>
