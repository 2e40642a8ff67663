<?xml version="1.0" encoding="UTF-8"?>
<!-- Resolves all that the BOM offers to an application. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId>

  <artifactId>bom-consumer</artifactId>
  <version>1</version>

  <repositories>
    <repository>
      <id>stele</id>
      <url>${stele.repository}</url>
    </repository>
  </repositories>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.stele</groupId>
        <artifactId>stele-bom</artifactId>
        <version>${stele.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-client-etcd</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-spring-boot-starter</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-testkit-process</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-gateway</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.9.0</version>
      </plugin>
    </plugins>
  </build>
</project>
