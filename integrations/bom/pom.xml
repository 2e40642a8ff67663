<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent: importing this must not impose the server's versions of Netty, Gson and JUnit. -->
  <groupId>io.stele</groupId>
  <artifactId>stele-bom</artifactId>
  <version>0.11.0</version>
  <packaging>pom</packaging>
  <description>The versions of Stele's artifacts for applications</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.stele</groupId>
        <artifactId>stele-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.stele</groupId>
        <artifactId>stele-client-etcd</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.stele</groupId>
        <artifactId>stele-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.stele</groupId>
        <artifactId>stele-testkit-process</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.stele</groupId>
        <artifactId>stele-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.stele</groupId>
        <artifactId>stele-protocol</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.stele</groupId>
        <artifactId>stele-transport</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.stele</groupId>
        <artifactId>stele-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.stele</groupId>
        <artifactId>stele-gateway</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <!-- Maven resolves the prefix of "mvn spotless:apply" in each module, also in one without sources. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
