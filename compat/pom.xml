<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.stele</groupId>
    <artifactId>stele-parent</artifactId>
    <version>0.3.0</version>
  </parent>

  <artifactId>stele-compat</artifactId>
  <description>Clients of etcd's, with libraries of their own, against real processes of this build; only tests</description>

  <properties>
    <!-- jetcd's own, not the server's: that is why these tests are a module, and why the server is another process. -->
    <jetcd.version>0.8.5</jetcd.version>
    <netty.version>4.1.118.Final</netty.version>
    <!-- There is no artifact. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <!-- Only to be built after it: what it brings must not be on the clients' class path. -->
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-gateway</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-server</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <version>${jetcd.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <stele.gateway.target>${maven.multiModuleProjectDirectory}/gateway/target</stele.gateway.target>
            <stele.jvm.flags>${maven.multiModuleProjectDirectory}/config/jvm.flags</stele.jvm.flags>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <!-- The server has to be packaged before: what is tested is what is delivered. -->
          <execution>
            <id>default-test</id>
            <phase>integration-test</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
