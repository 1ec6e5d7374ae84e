<!-- The distribution as class path resources, which millrace-test extracts. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>distribution</id>
  <formats><format>jar</format></formats>
  <baseDirectory>millrace-distribution</baseDirectory>
  <fileSets>
    <fileSet>
      <directory>${project.build.directory}/dist</directory>
      <outputDirectory>/</outputDirectory>
      <includes><include>bin/**</include><include>lib/**</include><include>LICENSE</include><include>NOTICE</include><include>THIRD-PARTY.txt</include></includes>
      <excludes><exclude>lib/tools/**</exclude></excludes>
    </fileSet>
  </fileSets>
</assembly>
