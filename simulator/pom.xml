<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.stele</groupId>
    <artifactId>stele-parent</artifactId>
    <version>0.5.0</version>
  </parent>

  <artifactId>stele-simulator</artifactId>
  <description>Whole nodes in one thread from one seed, with faults and checkers</description>

  <properties>
    <test.forks>2</test.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-machine</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-storage</artifactId>
      <classifier>sim</classifier>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-transport</artifactId>
      <classifier>sim</classifier>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-machine</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-client</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

</project>
