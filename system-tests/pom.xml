<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.stele</groupId>
    <artifactId>stele-parent</artifactId>
    <version>0.7.0</version>
  </parent>

  <artifactId>stele-system-tests</artifactId>
  <description>End-to-end, crash and release tests of whole servers and clusters</description>

  <properties>
    <test.forks>2</test.forks>
    <test.compiler>1</test.compiler>
    <!-- There is no artifact. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <!-- The cluster harness and the checked workloads, and through it the server, the gateway and the client. -->
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-perf</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-ctl</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The reference model. -->
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-simulator</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- The fake S3 server. -->
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-backup</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- For the API check. -->
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-testkit-process</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-spring-boot-starter</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>org.springframework.boot</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.springframework.integration</groupId>
      <artifactId>spring-integration-core</artifactId>
      <version>6.5.10</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>io.micrometer</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.projectreactor</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-testkit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <version>${micrometer.version}</version>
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
      <!-- What the manual's Java examples need beyond the dependencies above. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>manual-libraries</id>
            <phase>process-test-resources</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <outputDirectory>${project.build.directory}/manual-libraries</outputDirectory>
              <artifactItems>
                <item><groupId>org.springframework</groupId><artifactId>spring-test</artifactId><version>6.2.19</version></item>
                <item><groupId>org.springframework</groupId><artifactId>spring-web</artifactId><version>6.2.19</version></item>
                <item><groupId>org.springframework.boot</groupId><artifactId>spring-boot</artifactId><version>3.5.16</version></item>
                <item><groupId>org.springframework.boot</groupId><artifactId>spring-boot-test</artifactId><version>3.5.16</version></item>
                <item><groupId>org.springframework.cloud</groupId><artifactId>spring-cloud-commons</artifactId><version>4.3.0</version></item>
                <item><groupId>org.springframework.cloud</groupId><artifactId>spring-cloud-context</artifactId><version>4.3.0</version></item>
                <item><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><version>6.3.3</version></item>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The client's samples run against whole servers here. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>add-samples</id>
            <phase>generate-test-sources</phase>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>../client/src/samples/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
