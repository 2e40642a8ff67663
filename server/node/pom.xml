<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.stele</groupId>
    <artifactId>stele-parent</artifactId>
    <version>0.10.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>stele-node</artifactId>
  <description>A member without its process: what the simulator runs</description>

  <properties>
    <test.forks>2</test.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-settings</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-consensus</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-storage</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-index</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-transport</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-machine</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-backup</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>com.nimbusds</groupId>
      <artifactId>nimbus-jose-jwt</artifactId>
      <version>${nimbus.version}</version>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <version>${bouncycastle.version}</version>
    </dependency>
    <!-- For madvise and posix_fadvise. Without it the kernel's default read-ahead applies. -->
    <dependency>
      <groupId>net.java.dev.jna</groupId>
      <artifactId>jna</artifactId>
      <version>${jna.version}</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-machine</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-storage</artifactId>
      <classifier>sim</classifier>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-index</artifactId>
      <classifier>sim</classifier>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-transport</artifactId>
      <classifier>sim</classifier>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-backup</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-harness</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>empty-jar</id>
            <phase>prepare-package</phase><!-- before moditect, whatever order a profile gives the plugins -->
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <classifier>module</classifier>
              <attach>false</attach>
              <outputDirectory>${project.build.directory}/empty</outputDirectory>
              <excludes>
                <exclude>**</exclude>
              </excludes>
            </configuration>
          </execution>
          <execution><!-- simulated members, for the server's tests -->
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
      <!-- The settings, the node and the process were released as one automatic module, stele.server. Maven puts a jar
           on the module path only if a descriptor requires it, so that name is now a descriptor that requires all
           three. It has a jar of its own, because only automatic modules can use libraries on the class path. -->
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
              <modules>
                <module>
                  <file>${project.build.directory}/empty/${project.build.finalName}-module.jar</file>
                  <moduleInfoSource>
                    module stele.server {
                      requires transitive stele.settings;
                      requires transitive stele.node;
                      requires transitive stele.server.process;
                    }
                  </moduleInfoSource>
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
                  <file>${project.build.directory}/modules/${project.build.finalName}-module.jar</file>
                  <classifier>module</classifier>
                </artifact>
              </artifacts>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

</project>
