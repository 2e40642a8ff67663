<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.stele</groupId>
    <artifactId>stele-parent</artifactId>
    <version>0.3.0</version>
  </parent>

  <artifactId>stele-server</artifactId>
  <description>The node and the stele command</description>

  <properties>
    <test.forks>2</test.forks>
  </properties>

  <dependencies>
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
      <artifactId>stele-machine</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>com.nimbusds</groupId>
      <artifactId>nimbus-jose-jwt</artifactId>
      <version>${nimbus.version}</version>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-storage</artifactId>
      <classifier>sim</classifier>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-transport</artifactId>
      <classifier>sim</classifier>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-tcnative-boringssl-static</artifactId>
      <classifier>linux-x86_64</classifier>
      <scope>runtime</scope>
      <exclusions>
        <exclusion><!-- the libraries of all other platforms -->
          <groupId>io.netty</groupId>
          <artifactId>netty-tcnative-boringssl-static</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-tcnative-boringssl-static</artifactId>
      <classifier>linux-aarch_64</classifier>
      <scope>runtime</scope>
      <exclusions>
        <exclusion><!-- the libraries of all other platforms -->
          <groupId>io.netty</groupId>
          <artifactId>netty-tcnative-boringssl-static</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Generates certificates. -->
    <!-- For madvise and posix_fadvise. Without it the kernel's default read-ahead applies. -->
    <dependency>
      <groupId>net.java.dev.jna</groupId>
      <artifactId>jna</artifactId>
      <version>${jna.version}</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <version>${bouncycastle.version}</version>
    </dependency>
    <!-- Decodes the records in etcd's snapshot files. -->
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
  </dependencies>

</project>
