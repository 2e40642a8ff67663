<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.stele</groupId>
    <artifactId>stele-parent</artifactId>
    <version>0.11.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>stele-client-etcd</artifactId>
  <description>Lets the Java client connect to etcd</description>

  <properties>
    <test.compiler>1</test.compiler>
    <test.slowForks>3</test.slowForks>
  </properties>

  <dependencies>
    <!-- Only for the classes of etcd's API, and for gRPC, protobuf and Netty. All are relocated into the jar, so
         applications inherit none of them, and can use jetcd or any other version of gRPC. -->
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-gateway</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stele</groupId>
      <artifactId>stele-testkit</artifactId>
      <version>${project.version}</version>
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
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise a second build would shade the shaded jar. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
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
                  <include>io.stele:stele-gateway</include>
                  <include>io.grpc:*</include>
                  <include>io.netty:*</include>
                  <include>io.perfmark:*</include>
                  <include>com.google.guava:*</include>
                  <include>com.google.protobuf:protobuf-java</include>
                </includes>
                <excludes>
                  <exclude>io.grpc:grpc-util</exclude>
                  <exclude>io.netty:*-epoll</exclude>
                  <exclude>io.netty:netty-tcnative*</exclude>
                </excludes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>io.stele:stele-gateway</artifact>
                  <includes>
                    <include>io/stele/gateway/authpb/*</include>
                    <include>io/stele/gateway/etcdserverpb/*</include>
                    <include>io/stele/gateway/mvccpb/*</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>io.netty:*</artifact>
                  <includes>
                    <include>io/netty/**</include>
                  </includes>
                  <excludes>
                    <exclude>io/netty/handler/codec/http/multipart/**</exclude>
                    <exclude>io/netty/handler/codec/http/websocketx/**</exclude>
                    <exclude>io/netty/handler/codec/socks*/**</exclude>
                    <exclude>io/netty/handler/codec/spdy/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>com.google.*:*</artifact>
                  <includes>
                    <include>com/google/**</include>
                  </includes>
                  <excludes>
                    <exclude>com/google/common/cache/**</exclude>
                    <exclude>com/google/common/graph/**</exclude>
                    <exclude>com/google/common/reflect/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>io.grpc:grpc-netty</artifact>
                  <includes>
                    <include>io/grpc/**</include>
                  </includes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
              </transformers>
              <relocations>
                <relocation>
                  <pattern>io.grpc</pattern>
                  <shadedPattern>io.stele.client.etcd.shaded.io.grpc</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.netty</pattern>
                  <shadedPattern>io.stele.client.etcd.shaded.io.netty</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.perfmark</pattern>
                  <shadedPattern>io.stele.client.etcd.shaded.io.perfmark</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.google</pattern>
                  <shadedPattern>io.stele.client.etcd.shaded.com.google</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.stele.gateway</pattern>
                  <shadedPattern>io.stele.client.etcd.shaded.api</shadedPattern>
                </relocation>
              </relocations>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- After shading, because the descriptor describes the jar with gRPC inside. -->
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
                  module io.stele.client.etcd {
                    requires transitive io.stele.client;
                    requires java.logging;
                    requires java.naming;
                    requires jdk.unsupported;
                    provides io.stele.client.internal.EtcdTransport with io.stele.client.etcd.GrpcTransport;
                    uses io.stele.client.etcd.shaded.io.grpc.LoadBalancerProvider;
                    uses io.stele.client.etcd.shaded.io.grpc.NameResolverProvider;
                    provides io.stele.client.etcd.shaded.io.grpc.LoadBalancerProvider
                      with io.stele.client.etcd.shaded.io.grpc.internal.PickFirstLoadBalancerProvider;
                    provides io.stele.client.etcd.shaded.io.grpc.NameResolverProvider
                      with io.stele.client.etcd.shaded.io.grpc.internal.DnsNameResolverProvider;
                  }
                </moduleInfoSource>
              </module>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <!-- After packaging, because only the jar has gRPC inside, and the descriptor. -->
          <execution>
            <id>packaged</id>
            <phase>integration-test</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <includes>PackagedIT</includes>
              <systemPropertyVariables>
                <etcd.jar>${project.build.directory}/${project.build.finalName}.jar</etcd.jar>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
