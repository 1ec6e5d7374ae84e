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
  <artifactId>millrace-cli</artifactId>
  <name>Millrace :: cli</name>
  <description>The millrace command.</description>
  <properties>
    <!-- The launcher needs only target/dist; the archive takes some seconds more. -->
    <archive.skip>false</archive.skip>
    <build.stamp>dist/.built</build.stamp>
    <!-- The JVM detects a stale AOT cache by the jars' times, so they must differ between builds.
         A single character keeps the real times; a release uses the time of its commit. -->
    <package.timestamp>x</package.timestamp>
  </properties>
  <dependencies>
    <!-- First on the class path: its classes are too old for the AOT cache, and whoever loads one
         opens every jar before it. -->
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-toolkit</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-server</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-console</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-export</artifactId></dependency>
    <!-- Tools: shipped in lib/tools and run in a second JVM, never on a node's class path. -->
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-artifacts</artifactId><scope>provided</scope></dependency>
    <!-- kafka-topics.sh and its siblings in the container image. -->
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><scope>provided</scope>
      <exclusions><exclusion><groupId>org.apache.kafka</groupId><artifactId>connect-runtime</artifactId></exclusion></exclusions>
    </dependency>
    <!-- Shipped for applications; no class of it is named here. -->
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-clients</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-connect</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-demo</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
      </resource>
    </resources>
    <plugins>
      <!-- Many of these tests run real nodes, as the acceptance tests do. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration><rerunFailingTestsCount>${acceptance.reruns}</rerunFailingTestsCount></configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <!-- The class path lives in the manifest: its order is fixed, which the AOT cache
                 requires, and the command line stays short. -->
            <manifest>
              <mainClass>io.millrace.cli.Main</mainClass>
              <addClasspath>true</addClasspath>
              <useUniqueVersions>false</useUniqueVersions>
            </manifest>
            <addMavenDescriptor>false</addMavenDescriptor>
          </archive>
        </configuration>
      </plugin>
      <!-- The assembly's own scope filter would also select the jars that are in lib. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>tools</id>
            <phase>prepare-package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>provided</includeScope>
              <excludeGroupIds>org.apache.logging.log4j</excludeGroupIds>
              <outputDirectory>${project.build.directory}/tools</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <configuration>
          <outputTimestamp>${package.timestamp}</outputTimestamp>
        </configuration>
        <executions>
          <execution>
            <id>dist</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>src/assembly/dist.xml</descriptor></descriptors>
              <finalName>dist</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
            </configuration>
          </execution>
          <execution>
            <id>resources</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>src/assembly/resources.xml</descriptor></descriptors>
              <recompressZippedFiles>false</recompressZippedFiles>
              <skipAssembly>${archive.skip}</skipAssembly>
            </configuration>
          </execution>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>src/assembly/archive.xml</descriptor></descriptors>
              <finalName>millrace-${project.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <tarLongFileMode>posix</tarLongFileMode>
              <skipAssembly>${archive.skip}</skipAssembly>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>version</id>
            <phase>initialize</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <exportAntProperties>true</exportAntProperties>
              <!-- Neither git nor a repository is required. An enclosing repository is not ours. -->
              <target>
                <exec executable="git" dir="${project.basedir}/../.." failifexecutionfails="false"
                      outputproperty="git.commit" errorproperty="git.error" resultproperty="git.status">
                  <arg line="--git-dir=.git describe --always --dirty --abbrev=8 --exclude=*"/>
                </exec>
                <condition property="build.commit" value="${git.commit}" else="unknown">
                  <equals arg1="${git.status}" arg2="0"/>
                </condition>
                <!-- Hashes have no order, so the time orders the Debian packages of one version. -->
                <tstamp><format property="build.time" pattern="yyyyMMddHHmmss" timezone="UTC"/></tstamp>
                <condition property="build.architecture" value="arm64" else="${os.arch}">
                  <os arch="aarch64"/>
                </condition>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>native</id>
            <phase>prepare-package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <unzip dest="${project.build.directory}/native">
                  <fileset dir="${settings.localRepository}/io/netty/netty-transport-native-epoll/${netty.version}" includes="*-linux-*.jar"/>
                  <patternset includes="META-INF/native/*.so"/>
                  <mapper type="flatten"/>
                </unzip>
                <unzip dest="${project.build.directory}/native">
                  <fileset file="${io.netty:netty-tcnative-boringssl-static:jar:linux-x86_64}"/>
                  <fileset file="${io.netty:netty-tcnative-boringssl-static:jar:linux-aarch_64}"/>
                  <patternset includes="META-INF/native/*.so"/>
                  <mapper type="flatten"/>
                </unzip>
                <!-- Those of the codecs have the same name for every processor: a folder for each. -->
                <unzip dest="${project.build.directory}/native">
                  <fileset file="${org.xerial.snappy:snappy-java:jar}"/>
                  <fileset file="${com.github.luben:zstd-jni:jar}"/>
                  <fileset file="${at.yawk.lz4:lz4-java:jar}"/>
                  <patternset>
                    <include name="**/Linux/x86_64/*.so"/>
                    <include name="**/Linux/aarch64/*.so"/>
                    <include name="**/linux/amd64/*.so"/>
                    <include name="**/linux/aarch64/*.so"/>
                  </patternset>
                  <compositemapper>
                    <regexpmapper from="^org/xerial/snappy/native/Linux/(x86_64|aarch64)/(libsnappyjava\.so)$$" to="\1/\2"/>
                    <regexpmapper from="^linux/amd64/libzstd-jni.*\.so$$" to="x86_64/libzstd-jni.so"/>
                    <regexpmapper from="^linux/aarch64/libzstd-jni.*\.so$$" to="aarch64/libzstd-jni.so"/>
                    <regexpmapper from="^net/jpountz/util/linux/amd64/(.*)$$" to="x86_64/\1"/>
                    <regexpmapper from="^net/jpountz/util/linux/aarch64/(.*)$$" to="aarch64/\1"/>
                  </compositemapper>
                </unzip>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>stamp</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <!-- Sources newer than this file make ./millrace build again. -->
              <target>
                <touch file="${project.build.directory}/dist/.built"/>
                <touch file="${project.build.directory}/${build.stamp}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- In a checkout, ./millrace builds these on the first use of `sim` or `bench`. -->
    <profile>
      <id>testing-tools</id>
      <activation><property><name>!testing.tools.skip</name></property></activation>
      <properties><build.stamp>testing-tools.built</build.stamp></properties>
      <dependencies>
        <dependency><groupId>io.millrace</groupId><artifactId>millrace-simulation</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>io.millrace</groupId><artifactId>millrace-benchmark</artifactId><scope>provided</scope></dependency>
      </dependencies>
    </profile>
    <!-- The bill of materials and third-party licences. CycloneDX does not run offline. -->
    <profile>
      <id>third-party</id>
      <activation><property><name>archive.skip</name><value>!true</value></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <executions>
              <execution>
                <phase>prepare-package</phase>
                <goals><goal>makeBom</goal></goals>
                <configuration>
                  <projectType>application</projectType>
                  <includeLicenseText>true</includeLicenseText>
                  <outputFormat>json</outputFormat>
                  <skipAttach>true</skipAttach>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <version>3.8.1</version>
            <executions>
              <execution>
                <id>third-party</id>
                <phase>prepare-package</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <skip>${settings.offline}</skip>
                  <executable>${jdk.java}</executable>
                  <!-- The only scope with both the runtime and the provided libraries. -->
                  <classpathScope>test</classpathScope>
                  <arguments>
                    <argument>-classpath</argument>
                    <classpath/>
                    <argument>io.millrace.artifacts.licenses.ThirdPartyFiles</argument>
                    <argument>${project.build.directory}/bom.json</argument>
                    <argument>../../node/console/web/package-lock.json</argument>
                    <argument>src/assembly/attributions.txt</argument>
                    <argument>${project.build.directory}/third-party</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Packages with a Java runtime, for the processor of the build machine. -->
    <profile>
      <id>linux-packages</id>
      <activation>
        <os><name>Linux</name></os>
        <property><name>archive.skip</name><value>!true</value></property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <version>3.8.1</version>
            <executions>
              <execution>
                <id>runtime</id>
                <phase>prepare-package</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${jdk.java}</executable>
                  <arguments>
                    <argument>src/assembly/LinkRuntime.java</argument>
                    <argument>${project.build.directory}/runtime</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-assembly-plugin</artifactId>
            <executions>
              <execution>
                <id>bundle</id>
                <phase>package</phase>
                <goals><goal>single</goal></goals>
                <configuration>
                  <descriptors><descriptor>src/assembly/bundle.xml</descriptor></descriptors>
                  <finalName>millrace_${project.version}_linux_${build.architecture}</finalName>
                  <appendAssemblyId>false</appendAssemblyId>
                  <attach>false</attach>
                  <tarLongFileMode>posix</tarLongFileMode>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <!-- The Debian package: the distribution in /opt/millrace, made without Debian's tools. -->
          <plugin>
            <groupId>org.vafer</groupId>
            <artifactId>jdeb</artifactId>
            <version>1.15</version>
            <executions>
              <execution>
                <id>deb</id>
                <phase>package</phase>
                <goals><goal>jdeb</goal></goals>
                <configuration>
                  <deb>${project.build.directory}/millrace.deb</deb>
                  <controlDir>${project.basedir}/src/deb/control</controlDir>
                  <attach>false</attach>
                  <dataSet>
                    <data>
                      <src>${project.build.directory}/dist</src>
                      <type>directory</type>
                      <excludes>bin/**,millrace,.built,*.aot*</excludes>
                      <mapper><type>perm</type><prefix>/opt/millrace</prefix></mapper>
                    </data>
                    <data>
                      <src>${project.build.directory}/dist/bin/millrace</src>
                      <type>file</type>
                      <mapper><type>perm</type><prefix>/opt/millrace/bin</prefix><filemode>755</filemode></mapper>
                    </data>
                    <data>
                      <src>${project.build.directory}/dist/config/server.properties</src>
                      <type>file</type>
                      <mapper><type>perm</type><prefix>/etc/millrace</prefix></mapper>
                    </data>
                    <data>
                      <src>${project.build.directory}/dist/systemd/millrace.service</src>
                      <type>file</type>
                      <mapper><type>perm</type><prefix>/lib/systemd/system</prefix></mapper>
                    </data>
                    <data>
                      <src>${project.build.directory}/runtime</src>
                      <type>directory</type>
                      <excludes>bin/*,lib/jspawnhelper</excludes>
                      <mapper><type>perm</type><prefix>/opt/millrace/runtime</prefix></mapper>
                    </data>
                    <data>
                      <src>${project.build.directory}/runtime</src>
                      <type>directory</type>
                      <includes>bin/*,lib/jspawnhelper</includes>
                      <mapper><type>perm</type><prefix>/opt/millrace/runtime</prefix><filemode>755</filemode></mapper>
                    </data>
                    <data>
                      <type>link</type>
                      <linkName>/usr/bin/millrace</linkName>
                      <linkTarget>/opt/millrace/bin/millrace</linkTarget>
                      <symlink>true</symlink>
                    </data>
                  </dataSet>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- On a quiet machine: mvn -Pratios -pl commands/cli -am -DskipTests verify -->
    <profile>
      <id>ratios</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>ratios</id>
                <phase>verify</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <exec executable="${project.build.directory}/dist/bin/millrace" failonerror="true">
                      <arg line="bench --no-floor --check"/>
                      <arg file="${project.basedir}/../../testing/benchmark/ratios.txt"/>
                    </exec>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
