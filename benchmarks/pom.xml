<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent><groupId>io.ukehi</groupId><artifactId>ukehi-parent</artifactId><version>0.9.0-SNAPSHOT</version></parent>
    <artifactId>ukehi-benchmarks</artifactId>
    <name>Ukehi benchmarks</name>
    <description>JMH benchmarks of the hot path, jcstress tests, and whole clusters under load beside their peers; depends on the engine, never the other way round.</description>

    <properties><forkCount>1</forkCount></properties>

    <dependencies>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-engine</artifactId></dependency>
        <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId></dependency>
        <dependency><groupId>org.openjdk.jcstress</groupId><artifactId>jcstress-core</artifactId></dependency>
        <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
        <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
        <dependency><groupId>org.json</groupId><artifactId>json</artifactId></dependency>
        <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
        <dependency><groupId>io.aeron</groupId><artifactId>aeron-cluster</artifactId></dependency>
        <dependency><groupId>org.knowm.xchart</groupId><artifactId>xchart</artifactId></dependency>
        <!-- XChart writes SVG with it. -->
        <dependency><groupId>de.erichseifert.vectorgraphics2d</groupId><artifactId>VectorGraphics2D</artifactId><scope>runtime</scope></dependency>
        <!-- Before those that log. -->
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId></dependency>
        <dependency><groupId>com.alipay.sofa</groupId><artifactId>jraft-core</artifactId></dependency>
        <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId></dependency>
        <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId></dependency>
        <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId></dependency>
        <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId></dependency>

        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <!-- The benchmarks measure the ledgers that the manual shows. -->
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>build-helper-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <goals><goal>add-source</goal></goals>
                        <configuration><sources><source>../src/examples/ledger/src/main/java</source></sources></configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <configuration>
                    <proc>full</proc>
                    <annotationProcessorPaths>
                        <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
                        <path><groupId>org.openjdk.jcstress</groupId><artifactId>jcstress-core</artifactId><version>${jcstress.version}</version></path>
                    </annotationProcessorPaths>
                    <annotationProcessors>
                        <annotationProcessor>org.openjdk.jmh.generators.BenchmarkProcessor</annotationProcessor>
                        <annotationProcessor>org.openjdk.jcstress.infra.processors.JCStressTestProcessor</annotationProcessor>
                    </annotationProcessors>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration><archive><manifestEntries><Automatic-Module-Name>io.ukehi.benchmarks</Automatic-Module-Name></manifestEntries></archive></configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-shade-plugin</artifactId>
                <executions>
                    <execution>
                        <phase>package</phase>
                        <goals><goal>shade</goal></goals>
                        <configuration>
                            <finalName>benchmarks</finalName>
                            <createDependencyReducedPom>false</createDependencyReducedPom>
                            <transformers>
                                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                                    <mainClass>io.ukehi.benchmarks.BenchmarkMain</mainClass>
                                    <manifestEntries>
                                        <Add-Opens>java.base/jdk.internal.misc</Add-Opens>
                                        <Implementation-Version>${project.version}</Implementation-Version>
                                    </manifestEntries>
                                </transformer>
                                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                            </transformers>
                            <filters>
                                <filter>
                                    <artifact>org.rocksdb:rocksdbjni</artifact>
                                    <excludes>
                                        <exclude>*.dll</exclude><exclude>*-linux32*</exclude><exclude>*-musl.so</exclude>
                                        <exclude>*-s390x.so</exclude><exclude>*-ppc64le.so</exclude>
                                    </excludes>
                                </filter>
                                <filter>
                                    <artifact>*:*</artifact>
                                    <excludes>
                                        <exclude>META-INF/*.SF</exclude><exclude>META-INF/*.DSA</exclude><exclude>META-INF/*.RSA</exclude>
                                        <exclude>META-INF/MANIFEST.MF</exclude>
                                        <exclude>module-info.class</exclude><exclude>META-INF/versions/*/module-info.class</exclude>
                                    </excludes>
                                </filter>
                            </filters>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!-- A short run of the jcstress tests after the build: every compiler in every pairing, 50 ms each. -->
            <id>stress</id>
            <properties><stress.timeMs>50</stress.timeMs></properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>exec-maven-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>jcstress</id>
                                <phase>verify</phase>
                                <goals><goal>exec</goal></goals>
                                <configuration>
                                    <executable>java</executable>
                                    <workingDirectory>${project.build.directory}</workingDirectory>
                                    <arguments>
                                        <argument>-cp</argument><argument>benchmarks.jar</argument>
                                        <argument>org.openjdk.jcstress.Main</argument>
                                        <argument>-m</argument><argument>sanity</argument>
                                        <argument>-time</argument><argument>${stress.timeMs}</argument>
                                        <argument>-r</argument><argument>jcstress</argument>
                                    </arguments>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
