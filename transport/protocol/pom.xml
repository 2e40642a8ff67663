<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.stele</groupId>
    <artifactId>stele-parent</artifactId>
    <version>0.11.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>stele-protocol</artifactId>
  <description>The native protocol's schema, codecs and errors, and the snapshot format</description>

  <dependencies>
    <!-- Passwords are hashed before they are sent. -->
    <dependency>
      <groupId>at.favre.lib</groupId>
      <artifactId>bcrypt</artifactId>
    </dependency>
    <dependency>
      <groupId>org.agrona</groupId>
      <artifactId>agrona</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise a second build would shade the shaded jar. -->
          <forceCreation>true</forceCreation>
        </configuration>
        <executions>
          <execution><!-- encoded requests, for the tests of the transport -->
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <!-- Also without tests: Maven resolves test dependencies in any case. -->
              <skip>false</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <dependencies>
          <dependency>
            <groupId>uk.co.real-logic</groupId>
            <artifactId>sbe-tool</artifactId>
            <version>${sbe.version}</version>
          </dependency>
        </dependencies>
        <executions>
          <execution>
            <id>generate-codecs</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>java</goal>
            </goals>
            <configuration>
              <includeProjectDependencies>false</includeProjectDependencies>
              <includePluginDependencies>true</includePluginDependencies>
              <mainClass>uk.co.real_logic.sbe.SbeTool</mainClass>
              <systemProperties>
                <systemProperty>
                  <key>sbe.output.dir</key>
                  <value>${project.build.directory}/generated-sources/sbe</value>
                </systemProperty>
                <!-- For MessageSequence.decode. -->
                <systemProperty>
                  <key>sbe.java.generate.interfaces</key>
                  <value>true</value>
                </systemProperty>
                <!-- An enum's number from a newer peer decodes to SBE_UNKNOWN, not to an exception. -->
                <systemProperty>
                  <key>sbe.decode.unknown.enum.values</key>
                  <value>true</value>
                </systemProperty>
                <systemProperty>
                  <key>sbe.validation.stop.on.error</key>
                  <value>true</value>
                </systemProperty>
                <systemProperty>
                  <key>sbe.validation.warnings.fatal</key>
                  <value>true</value>
                </systemProperty>
              </systemProperties>
              <arguments>
                <argument>${project.basedir}/src/main/resources/client-messages.xml</argument>
              </arguments>
              <sourceRoot>${project.build.directory}/generated-sources/sbe</sourceRoot>
            </configuration>
          </execution>
          <execution>
            <id>generate-message-rows</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>${project.basedir}/src/build/GenerateMessageRows.java</argument>
                <argument>${project.basedir}/src/main/resources/client-messages.xml</argument>
                <argument>${project.build.directory}/generated-sources/sbe/io/stele/protocol/MessageRows.java</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- bcrypt has no module descriptor, so a module that required it could not be linked. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <includes>
                  <include>at.favre.lib:*</include>
                </includes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>at.favre.lib:*</artifact>
                  <includes>
                    <include>at/**</include>
                  </includes>
                </filter>
              </filters>
              <relocations>
                <relocation>
                  <pattern>at.favre.lib</pattern>
                  <shadedPattern>io.stele.protocol.shaded</shadedPattern>
                </relocation>
              </relocations>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.moditect</groupId>
        <artifactId>moditect-maven-plugin</artifactId>
        <version>1.3.0.Final</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>add-module-info</goal>
            </goals>
            <configuration>
              <overwriteExistingFiles>true</overwriteExistingFiles>
              <module>
                <moduleInfoSource>
                  open module stele.protocol {
                    requires transitive org.agrona;
                    exports io.stele.protocol;
                    exports io.stele.protocol.codec;
                    exports io.stele.protocol.snapshot;
                    exports io.stele.protocol.view;
                  }
                </moduleInfoSource>
              </module>
              <!-- Agrona's types are in the client's API, and jlink refuses its jar, which has no descriptor. -->
              <modules>
                <module>
                  <artifact>
                    <groupId>org.agrona</groupId>
                    <artifactId>agrona</artifactId>
                    <version>${agrona.version}</version>
                  </artifact>
                  <moduleInfo>
                    <name>org.agrona</name>
                    <requires>*;</requires>
                    <exports>*;</exports>
                  </moduleInfo>
                </module>
              </modules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>attach-artifact</goal>
            </goals>
            <configuration>
              <artifacts>
                <artifact>
                  <file>${project.build.directory}/modules/agrona-${agrona.version}.jar</file>
                  <classifier>agrona</classifier>
                </artifact>
              </artifacts>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
