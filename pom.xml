<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <groupId>io.ukehi</groupId>
    <artifactId>ukehi-parent</artifactId>
    <version>0.9.0-SNAPSHOT</version>
    <packaging>pom</packaging>
    <name>Ukehi</name>
    <description>An embeddable, off-heap Raft replication engine for low-latency Java.</description>
    <licenses>
        <license>
            <name>Apache License, Version 2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0</url>
        </license>
    </licenses>

    <modules>
        <module>src/bom</module>
        <module>codecs</module>
        <module>engine/api</module>
        <module>engine/core</module>
        <module>engine/archive</module>
        <module>engine/testkit</module>
        <module>engine/transport</module>
        <module>engine/client</module>
        <module>engine/node</module>
        <module>engine/tables</module>
        <module>engine/store</module>
        <module>engine/bridge</module>
        <module>engine/records</module>
        <module>engine/typed</module>
        <module>engine/tools</module>
        <module>engine/simulator</module>
        <module>engine</module>
        <module>engine/system-tests</module>
        <module>src/integrations/micrometer</module>
        <module>src/integrations/spring-boot</module>
        <module>src/examples</module>
        <module>src/packages</module>
        <module>benchmarks</module>
    </modules>

    <properties>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
        <project.build.outputTimestamp>2026-11-01T00:00:00Z</project.build.outputTimestamp>
        <maven.compiler.release>25</maven.compiler.release>
        <agrona.version>2.7.2</agrona.version>
        <aeron.version>1.51.0</aeron.version>
        <!-- Only CI sets this apart, to test the transport on a later Aeron. -->
        <aeron-cluster.version>${aeron.version}</aeron-cluster.version>
        <sbe.version>1.38.1</sbe.version>
        <prometheus.version>1.10.0</prometheus.version>
        <!-- The oldest versions that the integrations support. A program's own versions take their place. -->
        <micrometer.version>1.15.4</micrometer.version>
        <spring-boot.version>3.5.6</spring-boot.version>
        <spring-boot-4.version>4.0.0</spring-boot-4.version>
        <assertj.version>3.27.7</assertj.version>
        <jsr305.version>3.0.2</jsr305.version>
        <commons-io.version>2.22.0</commons-io.version>
        <picocli.version>4.7.7</picocli.version>
        <hdrhistogram.version>2.2.2</hdrhistogram.version>
        <json.version>20261213</json.version>
        <bouncycastle.version>1.87</bouncycastle.version>
        <xchart.version>4.0.4</xchart.version>
        <jraft.version>1.4.1</jraft.version>
        <ratis.version>3.3.0</ratis.version>
        <jmh.version>1.37</jmh.version>
        <junit.version>6.1.3</junit.version>
        <archunit.version>1.5.1</archunit.version>
        <h2.version>2.6.260</h2.version>
        <lincheck.version>3.7</lincheck.version>
        <jcstress.version>0.16</jcstress.version>
        <slf4j.version>2.0.20</slf4j.version>
        <!-- Agrona's buffers and Aeron need this package. -->
        <jvm.opens>--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED</jvm.opens>
        <test.jit/>
        <!-- JUnit interrupts a test after this time, unless the test has a timeout of its own. -->
        <test.timeout>10m</test.timeout>
        <test.jvm.args>-Xmx2g -XX:+UseParallelGC -Dukehi.coverage.marks=true -Dukehi.stages=7</test.jvm.args>
    </properties>

    <dependencyManagement>
        <dependencies>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-codecs</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-engine</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-api</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-core</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-archive</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-testkit</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-transport</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-client</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-node</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-tables</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-store</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-bridge</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-records</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-typed</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-tools</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-simulator</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-micrometer</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-api</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-core</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-testkit</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-transport</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-client</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-node</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-tables</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-store</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-bridge</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-tools</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
            <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId><version>${agrona.version}</version></dependency>
            <dependency><groupId>io.aeron</groupId><artifactId>aeron-client</artifactId><version>${aeron.version}</version></dependency>
            <dependency><groupId>io.aeron</groupId><artifactId>aeron-driver</artifactId><version>${aeron.version}</version></dependency>
            <dependency><groupId>io.aeron</groupId><artifactId>aeron-cluster</artifactId><version>${aeron-cluster.version}</version></dependency>
            <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>${commons-io.version}</version></dependency>
            <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
            <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
            <dependency><groupId>org.json</groupId><artifactId>json</artifactId><version>${json.version}</version></dependency>
            <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
            <dependency><groupId>org.knowm.xchart</groupId><artifactId>xchart</artifactId><version>${xchart.version}</version></dependency>
            <dependency><groupId>de.erichseifert.vectorgraphics2d</groupId><artifactId>VectorGraphics2D</artifactId><version>0.13</version></dependency>
            <dependency><groupId>com.alipay.sofa</groupId><artifactId>jraft-core</artifactId><version>${jraft.version}</version></dependency>
            <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
            <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version></dependency>
            <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId><version>${ratis.version}</version></dependency>
            <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><version>${ratis.version}</version></dependency>
            <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
            <dependency><groupId>org.openjdk.jcstress</groupId><artifactId>jcstress-core</artifactId><version>${jcstress.version}</version></dependency>
            <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><version>${h2.version}</version></dependency>
            <dependency><groupId>org.jetbrains.lincheck</groupId><artifactId>lincheck</artifactId><version>${lincheck.version}</version></dependency>
            <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
            <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>${slf4j.version}</version></dependency>
            <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
        </dependencies>
    </dependencyManagement>

    <dependencies>
        <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    </dependencies>

    <build>
        <pluginManagement>
            <plugins>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version>
                    <configuration>
                        <parameters>true</parameters>
                        <compilerArgs>
                            <arg>-Xlint:all,-processing,-serial</arg><arg>-Werror</arg>
                            <!-- The Javadoc has only the API, so javac checks the comments of the internal classes. -->
                            <arg>-Xdoclint:all/protected,-missing</arg><arg>-Xdoclint/package:-io.ukehi.codecs.*</arg>
                        </compilerArgs>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version>
                    <configuration>
                        <!-- A media driver writes its whole file of counters when it starts: 40 MiB by default. -->
                        <argLine>${jvm.opens} -Daeron.counters.buffer.length=1m ${test.jit} ${test.jvm.args}</argLine>
                        <trimStackTrace>false</trimStackTrace>
                        <systemPropertyVariables>
                            <java.util.logging.config.file>${maven.multiModuleProjectDirectory}/src/build/test-logging.properties</java.util.logging.config.file>
                            <junit.jupiter.execution.timeout.default>${test.timeout}</junit.jupiter.execution.timeout.default>
                            <junit.jupiter.execution.timeout.mode>disabled_on_debug</junit.jupiter.execution.timeout.mode>
                        </systemPropertyVariables>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version>
                    <executions>
                        <!-- A module gives this a phase if the tests of other modules use its fixtures. Maven resolves
                             that jar even when it skips all tests, so it is always made. -->
                        <execution>
                            <id>fixtures</id>
                            <phase>none</phase>
                            <goals><goal>test-jar</goal></goals>
                            <configuration><skip>false</skip></configuration>
                        </execution>
                    </executions>
                </plugin>
                <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId><version>3.8.0</version></plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId><version>3.5.0</version>
                    <executions><execution><goals><goal>jar-no-fork</goal></goals></execution></executions>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId><version>3.12.0</version>
                    <configuration>
                        <quiet>true</quiet>
                        <!-- Checkstyle says where there has to be a comment. -->
                        <doclint>all,-missing</doclint>
                        <failOnWarnings>true</failOnWarnings>
                        <notimestamp>true</notimestamp>
                        <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
                        <!-- The jars are modules, the sources are not. -->
                        <legacyMode>true</legacyMode>
                        <!-- Where scripts look for the jar that runs, there is no other of nearly the same name. -->
                        <jarOutputDirectory>${project.build.directory}/javadoc</jarOutputDirectory>
                    </configuration>
                    <!-- After the packages that the launcher runs: it does not wait for this one. -->
                    <executions><execution><phase>verify</phase><goals><goal>jar</goal></goals></execution></executions>
                </plugin>
                <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
                <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
                <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
                <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId><artifactId>maven-site-plugin</artifactId><version>3.22.0</version>
                    <!-- The manual belongs to the whole: see below. Modules have no site. -->
                    <executions><execution><id>default-site</id><phase>none</phase></execution></executions>
                </plugin>
                <plugin>
                    <!-- Adds the module's descriptor to the jar. Among the classes it would turn the next build into one of a module. -->
                    <groupId>org.moditect</groupId><artifactId>moditect-maven-plugin</artifactId><version>1.3.0.Final</version>
                    <executions>
                        <execution>
                            <phase>package</phase>
                            <goals><goal>add-module-info</goal></goals>
                            <configuration>
                                <module><moduleInfoFile>${project.basedir}/src/main/module/module-info.java</moduleInfoFile></module>
                                <jvmVersion>base</jvmVersion>
                                <overwriteExistingFiles>true</overwriteExistingFiles>
                            </configuration>
                        </execution>
                    </executions>
                </plugin>
                <plugin>
                    <!-- The plugin above leaves a jar that only its owner can read: a service has a user of its own. -->
                    <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId><version>3.2.0</version>
                    <executions>
                        <execution>
                            <id>readable-jar</id>
                            <phase>package</phase>
                            <goals><goal>run</goal></goals>
                            <configuration>
                                <target><chmod file="${project.build.directory}/${project.build.finalName}.jar" perm="644"/></target>
                            </configuration>
                        </execution>
                    </executions>
                </plugin>
                <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version></plugin>
                <plugin><groupId>org.codehaus.mojo</groupId><artifactId>build-helper-maven-plugin</artifactId><version>3.9.1</version></plugin>
                <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-shade-plugin</artifactId><version>3.6.2</version></plugin>
            </plugins>
        </pluginManagement>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-enforcer-plugin</artifactId>
                <executions>
                    <execution>
                        <id>tools</id>
                        <goals><goal>enforce</goal></goals>
                        <configuration>
                            <rules>
                                <requireJavaVersion>
                                    <version>${maven.compiler.release}</version>
                                    <message>Ukehi needs a JDK of at least ${maven.compiler.release}: set JAVA_HOME to one.</message>
                                </requireJavaVersion>
                                <requireMavenVersion>
                                    <version>3.10</version>
                                    <message>Ukehi needs Maven 3.10 or later: run ./mvnw, which fetches it.</message>
                                </requireMavenVersion>
                            </rules>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-checkstyle-plugin</artifactId>
                <version>3.6.0</version>
                <dependencies>
                    <dependency><groupId>com.puppycrawl.tools</groupId><artifactId>checkstyle</artifactId><version>14.6.0</version></dependency>
                </dependencies>
                <configuration>
                    <configLocation>${maven.multiModuleProjectDirectory}/src/build/checkstyle.xml</configLocation>
                    <sourceDirectories><sourceDirectory>${project.basedir}/src/main/java</sourceDirectory></sourceDirectories>
                    <includeTestSourceDirectory>true</includeTestSourceDirectory>
                    <violationSeverity>warning</violationSeverity>
                </configuration>
                <executions><execution><phase>validate</phase><goals><goal>check</goal></goals></execution></executions>
            </plugin>
            <!-- "./mvnw site" renders src/site/markdown into target/site; src/site/site.xml is its navigation. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-site-plugin</artifactId>
                <inherited>false</inherited>
                <dependencies>
                    <dependency><groupId>org.apache.maven.doxia</groupId><artifactId>doxia-module-markdown</artifactId><version>2.2.0</version></dependency>
                </dependencies>
                <executions><execution><id>manual</id><phase>site</phase><goals><goal>site</goal></goals></execution></executions>
            </plugin>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>exec-maven-plugin</artifactId>
                <inherited>false</inherited>
                <executions>
                    <execution>
                        <id>message-tables</id>
                        <phase>pre-site</phase>
                        <goals><goal>exec</goal></goals>
                        <configuration>
                            <executable>${java.home}/bin/java</executable>
                            <arguments>
                                <argument>${project.basedir}/src/build/MessageTables.java</argument>
                                <argument>${project.basedir}/codecs/src/main/resources/sbe</argument>
                                <argument>${project.build.directory}/generated-site/markdown/internals</argument>
                            </arguments>
                        </configuration>
                    </execution>
                    <execution>
                        <id>search-index</id>
                        <phase>pre-site</phase>
                        <goals><goal>exec</goal></goals>
                        <configuration>
                            <executable>${java.home}/bin/java</executable>
                            <arguments>
                                <argument>${project.basedir}/src/build/SearchIndex.java</argument>
                                <argument>${project.basedir}/src/site/markdown</argument>
                                <argument>${project.build.directory}/generated-site/resources</argument>
                            </arguments>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
    <reporting><excludeDefaults>true</excludeDefaults></reporting>

    <profiles>
        <profile>
            <!-- Without further options, tests with this tag are left out. A test that is asked for by name always runs. -->
            <id>short</id>
            <activation><property><name>!test</name></property></activation>
            <properties>
                <excludedGroups>long</excludedGroups>
                <!-- A module with few tests sets 1, because more forks need a further JVM that finds the tests. -->
                <forkCount>2</forkCount>
                <!-- These tests end before the JVM's second compiler has paid for itself. -->
                <test.jit>-XX:TieredStopAtLevel=1</test.jit>
            </properties>
        </profile>
        <profile>
            <!-- All tests, and a short run of jcstress (see the benchmarks). With -Dgroups=long, only those left out above. -->
            <id>stress</id>
            <properties><excludedGroups/><forkCount>1</forkCount><test.jit/></properties>
            <modules><module>src/trials</module></modules>
        </profile>
    </profiles>
</project>
