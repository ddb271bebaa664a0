<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.leasehold</groupId>
    <artifactId>leasehold</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>lease-client</artifactId>
  <name>Leasehold Java client</name>
  <description>The Java client: leases, locks, elections, registry. One jar; gRPC and protobuf are inside, under names of its own</description>

  <dependencies>
    <dependency>
      <groupId>io.leasehold</groupId>
      <artifactId>lease-client-core</artifactId>
    </dependency>
    <!-- The one dependency that users see. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- For users who have it; the client works without. -->
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <!-- For the jars of sources and Javadoc. The classes come from lease-client-core. -->
    <sourceDirectory>../java-core/src/main/java</sourceDirectory>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <skipMain>true</skipMain>
        </configuration>
      </plugin>
      <plugin>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
        <configuration>
          <parameter>
            <includes>
              <include>io.leasehold.client</include>
            </includes>
            <includeExclusively>true</includeExclusively>
            <!-- Removed in this release. Delete these lines once the baseline lacks them. -->
            <excludes combine.children="append">
              <exclude>io.leasehold.client.LeaderElection</exclude>
              <exclude>io.leasehold.client.ElectionListener</exclude>
              <exclude>io.leasehold.client.ElectionEvent</exclude>
              <exclude>io.leasehold.client.ElectionEvent$Elected</exclude>
              <exclude>io.leasehold.client.ElectionEvent$AtRisk</exclude>
              <exclude>io.leasehold.client.ElectionEvent$Recovered</exclude>
              <exclude>io.leasehold.client.ElectionEvent$Deposed</exclude>
              <exclude>io.leasehold.client.ElectionOperations#campaign(java.lang.String,java.lang.String,java.time.Duration,io.leasehold.client.Priority,io.leasehold.client.ElectionListener)</exclude>
              <exclude>io.leasehold.client.LeaseClient#campaign(java.lang.String,java.lang.String,java.time.Duration,io.leasehold.client.Priority,io.leasehold.client.ElectionListener)</exclude>
              <exclude>io.leasehold.client.ElectionOperations#campaign(java.lang.String,java.lang.String,java.time.Duration,io.leasehold.client.ElectionListener)</exclude>
              <exclude>io.leasehold.client.LockOperations#tryHoldAsync(java.lang.String,java.time.Duration,java.time.Duration)</exclude>
              <exclude>io.leasehold.client.LeaseClient#tryHoldAsync(java.lang.String,java.time.Duration,java.time.Duration)</exclude>
              <exclude>io.leasehold.client.DistributedLock#runWhileHeld(java.util.concurrent.Callable)</exclude>
              <exclude>io.leasehold.client.Hold#runWhileHeld(java.util.concurrent.Callable)</exclude>
              <exclude>io.leasehold.client.Hold#runOnce(java.lang.String,io.leasehold.client.HeldWork)</exclude>
              <exclude>io.leasehold.client.DistributedLock#beginRun(java.lang.String)</exclude>
              <exclude>io.leasehold.client.NamedRun#earlier()</exclude>
              <exclude>io.leasehold.client.NamedRun#nameOf(java.time.temporal.ChronoUnit,java.time.ZonedDateTime)</exclude>
              <exclude>io.leasehold.client.NamedRun#record()</exclude>
              <exclude>io.leasehold.client.NamedRun#record(java.time.Duration)</exclude>
            </excludes>
            <overrideCompatibilityChangeParameters>
              <!-- Only the client implements its interfaces. -->
              <overrideCompatibilityChangeParameter>
                <compatibilityChange>METHOD_ADDED_TO_INTERFACE</compatibilityChange>
                <binaryCompatible>true</binaryCompatible>
                <sourceCompatible>true</sourceCompatible>
              </overrideCompatibilityChangeParameter>
            </overrideCompatibilityChangeParameters>
          </parameter>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise a second build shades the shaded jar. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <createDependencyReducedPom>true</createDependencyReducedPom>
              <dependencyReducedPomLocation>${project.build.directory}/dependency-reduced-pom.xml</dependencyReducedPomLocation>
              <artifactSet>
                <excludes>
                  <exclude>org.slf4j:*</exclude>
                  <exclude>io.micrometer:*</exclude>
                  <exclude>org.hdrhistogram:*</exclude>
                  <exclude>org.latencyutils:*</exclude>
                  <!-- Annotations that nothing reads at run time. -->
                  <exclude>org.jspecify:*</exclude>
                  <exclude>com.google.code.findbugs:*</exclude>
                  <exclude>com.google.errorprone:*</exclude>
                  <exclude>org.codehaus.mojo:*</exclude>
                  <exclude>com.google.j2objc:*</exclude>
                  <exclude>com.google.guava:listenablefuture</exclude>
                  <!-- Messages of Google's services, which grpc-protobuf brings and nothing here names. -->
                  <exclude>com.google.api.grpc:proto-google-common-protos</exclude>
                </excludes>
              </artifactSet>
              <relocations>
                <!-- Its signatures name gRPC, so it must not hide that of lease-client-core on a class path with both. -->
                <relocation>
                  <pattern>io.leasehold.client.internal.grpc</pattern>
                  <shadedPattern>io.leasehold.client.shaded.transport</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.grpc</pattern>
                  <shadedPattern>io.leasehold.client.shaded.grpc</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.perfmark</pattern>
                  <shadedPattern>io.leasehold.client.shaded.perfmark</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.google</pattern>
                  <shadedPattern>io.leasehold.client.shaded.google</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.leasehold.api</pattern>
                  <shadedPattern>io.leasehold.client.shaded.api</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.leasehold.net</pattern>
                  <shadedPattern>io.leasehold.client.shaded.net</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.leasehold.tls</pattern>
                  <shadedPattern>io.leasehold.client.shaded.tls</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>android.annotation</pattern>
                  <shadedPattern>io.leasehold.client.shaded.android</shadedPattern>
                </relocation>
              </relocations>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/versions/*/module-info.class</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <!-- The client uses the JDK's own sockets and TLS. -->
                    <exclude>META-INF/native/**</exclude>
                    <exclude>META-INF/services/reactor.*</exclude>
                    <exclude>META-INF/license/**</exclude>
                    <exclude>module-info.class</exclude>
                    <exclude>**/*.proto</exclude>
                    <exclude>io/leasehold/tls/port/**</exclude>
                  </excludes>
                </filter>
                <!-- What gRPC over HTTP/2 never comes to. -->
                <filter>
                  <artifact>io.grpc:grpc-netty-shaded</artifact>
                  <excludes>
                    <exclude>io/grpc/netty/shaded/io/netty/handler/codec/http/cors/**</exclude>
                    <exclude>io/grpc/netty/shaded/io/netty/handler/codec/http/multipart/**</exclude>
                    <exclude>io/grpc/netty/shaded/io/netty/handler/codec/http/websocketx/**</exclude>
                    <exclude>io/grpc/netty/shaded/io/netty/handler/codec/rtsp/**</exclude>
                    <exclude>io/grpc/netty/shaded/io/netty/handler/codec/serialization/**</exclude>
                    <exclude>io/grpc/netty/shaded/io/netty/handler/codec/spdy/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>com.google.guava:guava</artifact>
                  <excludes>
                    <exclude>com/google/common/eventbus/**</exclude>
                    <exclude>com/google/common/graph/**</exclude>
                    <exclude>com/google/common/html/**</exclude>
                    <exclude>com/google/common/xml/**</exclude>
                  </excludes>
                </filter>
                <!-- The recipes of the client are made of keys, not of these services. -->
                <filter>
                  <artifact>io.leasehold:lease-api</artifact>
                  <excludes>
                    <exclude>io/leasehold/api/v3electionpb/**</exclude>
                    <exclude>io/leasehold/api/v3lockpb/**</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <manifestEntries>
                    <Automatic-Module-Name>io.leasehold.client</Automatic-Module-Name>
                  </manifestEntries>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheLicenseResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheNoticeResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/licenses/Apache-2.0.txt</resource>
                  <file>${maven.multiModuleProjectDirectory}/LICENSE</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/licenses/protobuf.txt</resource>
                  <file>${maven.multiModuleProjectDirectory}/deploy/package/src/licenses/protobuf.txt</file>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- An automatic module could not require SLF4J. -->
      <plugin>
        <groupId>org.moditect</groupId>
        <artifactId>moditect-maven-plugin</artifactId>
        <version>1.2.2.Final</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>add-module-info</goal>
            </goals>
            <configuration>
              <overwriteExistingFiles>true</overwriteExistingFiles>
              <jvmVersion>base</jvmVersion>
              <module>
                <moduleInfoFile>${maven.multiModuleProjectDirectory}/clients/java/src/module/module-info.java</moduleInfoFile>
              </module>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
