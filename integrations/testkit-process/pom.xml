<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.stele</groupId>
    <artifactId>stele-parent</artifactId>
    <version>0.11.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>stele-testkit-process</artifactId>
  <description>A Stele cluster of child processes for tests, without JVM flags or server dependencies</description>

  <properties>
    <test.compiler>1</test.compiler>
    <bundle>${project.build.outputDirectory}/io/stele/testkit/process/server</bundle>
    <test.slowForks>2</test.slowForks>
  </properties>

  <dependencies>
    <!-- Packed into the jar as files, so that an application's dependency management cannot change the server. -->
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-gateway</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-admin</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-harness</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>../../config</directory>
        <includes>
          <include>jvm.flags</include>
        </includes>
        <targetPath>io/stele/testkit/process/server</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>bundle-server</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>copy-dependencies</goal>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeArtifactIds>stele-client</excludeArtifactIds>
              <outputDirectory>${bundle}</outputDirectory>
              <outputFile>${bundle}/jars.txt</outputFile>
              <prefix>.</prefix>
              <fileSeparator>/</fileSeparator>
              <pathSeparator>,</pathSeparator>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise a second build would keep the descriptor of the first. -->
          <forceCreation>true</forceCreation>
          <archive>
            <!-- The bundled jars are compressed already. -->
            <compress>false</compress>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <!-- After the server has been bundled, and as an application runs them: no flags, no server classes. -->
          <execution>
            <id>default-test</id>
            <phase>integration-test</phase>
            <configuration>
              <argLine>-XX:+UseSerialGC -XX:TieredStopAtLevel=1</argLine>
              <classpathDependencyExcludes>
                <exclude>io.netty:*</exclude>
                <exclude>io.stele:stele-settings</exclude>
                <exclude>io.stele:stele-node</exclude>
                <exclude>io.stele:stele-server</exclude>
                <exclude>io.stele:stele-admin</exclude>
                <exclude>io.stele:stele-gateway</exclude>
              </classpathDependencyExcludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- An automatic module would not let an application read the client, which is an explicit one. -->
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
                  open module io.stele.testkit.process {
                    requires transitive io.stele.client;
                    requires stele.transport;
                    requires static org.junit.jupiter.api;
                    exports io.stele.testkit.process;
                  }
                </moduleInfoSource>
              </module>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
