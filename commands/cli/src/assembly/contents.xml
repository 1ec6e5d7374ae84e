<!-- What a distribution holds: target/dist, which ./millrace runs, and the archive are the same. -->
<component xmlns="http://maven.apache.org/ASSEMBLY-COMPONENT/2.2.0"
           xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
           xsi:schemaLocation="http://maven.apache.org/ASSEMBLY-COMPONENT/2.2.0 http://maven.apache.org/xsd/assembly-component-2.2.0.xsd">
  <files>
    <file>
      <source>${project.basedir}/../../millrace</source>
      <outputDirectory>bin</outputDirectory>
      <fileMode>0755</fileMode>
    </file>
    <file>
      <source>${project.build.directory}/${project.build.finalName}.jar</source>
      <outputDirectory>lib</outputDirectory>
      <destName>millrace.jar</destName>
    </file>
    <file>
      <source>${project.basedir}/src/distribution/millrace</source>
      <outputDirectory>/</outputDirectory>
      <fileMode>0755</fileMode>
    </file>
    <file><source>${project.basedir}/../../LICENSE</source><outputDirectory>/</outputDirectory></file>
    <file><source>${project.basedir}/../../NOTICE</source><outputDirectory>/</outputDirectory></file>
    <file><source>${project.basedir}/../../README.md</source><outputDirectory>/</outputDirectory></file>
    <file><source>${project.basedir}/../../SECURITY.md</source><outputDirectory>/</outputDirectory></file>
  </files>
  <fileSets>
    <fileSet>
      <directory>${project.basedir}/src/distribution</directory>
      <outputDirectory>/</outputDirectory>
      <excludes><exclude>millrace</exclude></excludes>
    </fileSet>
    <fileSet>
      <directory>${project.basedir}/../../deploy</directory>
      <outputDirectory>/</outputDirectory>
    </fileSet>
    <fileSet>
      <directory>${project.build.directory}/third-party</directory>
      <outputDirectory>/</outputDirectory>
    </fileSet>
    <!-- The manual of this very version; its links work in place. -->
    <fileSet>
      <directory>${project.basedir}/../../docs</directory>
      <outputDirectory>docs</outputDirectory>
    </fileSet>
    <!-- `millrace demo commerce` compiles and runs these sources. -->
    <fileSet>
      <directory>${project.basedir}/../../examples</directory>
      <outputDirectory>examples</outputDirectory>
      <excludes><exclude>*/target/**</exclude></excludes>
    </fileSet>
    <!-- Native libraries outside their jars, where they need no search and no extraction. -->
    <fileSet>
      <directory>${project.build.directory}/native</directory>
      <outputDirectory>lib/native</outputDirectory>
    </fileSet>
    <fileSet>
      <directory>${project.build.directory}/tools</directory>
      <outputDirectory>lib/tools</outputDirectory>
    </fileSet>
  </fileSets>
  <dependencySets>
    <dependencySet>
      <outputDirectory>lib</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
      <scope>runtime</scope>
    </dependencySet>
  </dependencySets>
</component>
