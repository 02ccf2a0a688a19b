<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent><groupId>io.ukehi</groupId><artifactId>ukehi-parent</artifactId><version>0.9.0-SNAPSHOT</version></parent>
    <artifactId>ukehi-engine</artifactId>
    <name>Ukehi engine</name>
    <description>All modules of the product in one jar. Its test jar has the simulator.</description>

    <properties><maven.test.skip>false</maven.test.skip><forkCount>1</forkCount></properties>

    <dependencies>
        <!-- Their classes go into this jar, so they do not reach programs a second time. -->
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-api</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-core</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-archive</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-testkit</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-client</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-node</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-tables</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-store</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-bridge</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-records</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-typed</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-tools</artifactId><scope>provided</scope></dependency>

        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-codecs</artifactId></dependency>
        <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId></dependency>
        <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId></dependency>
        <dependency><groupId>io.aeron</groupId><artifactId>aeron-client</artifactId></dependency>
        <dependency><groupId>io.aeron</groupId><artifactId>aeron-driver</artifactId></dependency>
        <!-- Only the module "tools" uses these, so they do not reach programs that embed a node or a client. -->
        <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><optional>true</optional></dependency>
        <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><optional>true</optional></dependency>
        <dependency><groupId>org.json</groupId><artifactId>json</artifactId><optional>true</optional></dependency>
        <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><optional>true</optional></dependency>
        <!-- Only the module "bridge" and its command use it. A program with a service of Aeron Cluster has it already. -->
        <dependency><groupId>io.aeron</groupId><artifactId>aeron-cluster</artifactId><optional>true</optional></dependency>

        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-simulator</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>test</scope></dependency>
    </dependencies>

    <build>
        <resources>
            <resource><directory>api/target/classes</directory></resource>
            <resource><directory>core/target/classes</directory></resource>
            <resource><directory>archive/target/classes</directory></resource>
            <resource><directory>testkit/target/classes</directory></resource>
            <resource><directory>client/target/classes</directory></resource>
            <resource><directory>node/target/classes</directory></resource>
            <resource><directory>tables/target/classes</directory></resource>
            <resource><directory>store/target/classes</directory></resource>
            <resource><directory>bridge/target/classes</directory></resource>
            <resource><directory>records/target/classes</directory></resource>
            <resource><directory>typed/target/classes</directory></resource>
            <resource><directory>tools/target/classes</directory></resource>
        </resources>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <id>default-jar</id>
                        <configuration>
                            <archive>
                                <manifestEntries>
                                    <Implementation-Version>${project.version}</Implementation-Version>
                                    <Main-Class>io.ukehi.cli.UkehiTool</Main-Class>
                                    <Add-Opens>java.base/jdk.internal.misc</Add-Opens>
                                </manifestEntries>
                            </archive>
                        </configuration>
                    </execution>
                    <!-- The simulator, so that users can put their own state machine into it. -->
                    <execution>
                        <id>simulator</id>
                        <goals><goal>test-jar</goal></goals>
                        <configuration><testClassesDirectory>${project.build.directory}/simulator</testClassesDirectory></configuration>
                    </execution>
                    <execution>
                        <id>sources</id>
                        <phase>verify</phase>
                        <goals><goal>jar</goal></goals>
                        <configuration>
                            <classesDirectory>${project.build.directory}/sources</classesDirectory>
                            <classifier>sources</classifier>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin><groupId>org.moditect</groupId><artifactId>moditect-maven-plugin</artifactId></plugin>
            <plugin>
                <!-- Ant's sync removes the classes that a module no longer has. It cannot run in the phase "compile",
                     because this plugin needs the dependencies of the tests. -->
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-antrun-plugin</artifactId>
                <executions>
                    <execution>
                        <id>modules</id>
                        <phase>generate-test-sources</phase>
                        <goals><goal>run</goal></goals>
                        <configuration>
                            <target>
                                <sync todir="${project.build.outputDirectory}" overwrite="true">
                                    <fileset dir="api/target/classes"/>
                                    <fileset dir="core/target/classes"/>
                                    <fileset dir="archive/target/classes"/>
                                    <fileset dir="testkit/target/classes"/>
                                    <fileset dir="client/target/classes"/>
                                    <fileset dir="node/target/classes"/>
                                    <fileset dir="tables/target/classes"/>
                                    <fileset dir="store/target/classes"/>
                                    <fileset dir="bridge/target/classes"/>
                                    <fileset dir="records/target/classes"/>
                                    <fileset dir="typed/target/classes"/>
                                    <fileset dir="tools/target/classes"/>
                                </sync>
                                <sync todir="${project.build.directory}/sources" overwrite="true">
                                    <fileset dir="api/src/main/java"/>
                                    <fileset dir="core/src/main/java"/>
                                    <fileset dir="archive/src/main/java"/>
                                    <fileset dir="testkit/src/main/java"/>
                                    <fileset dir="transport/src/main/java"/>
                                    <fileset dir="client/src/main/java"/>
                                    <fileset dir="node/src/main/java"/>
                                    <fileset dir="tables/src/main/java"/>
                                    <fileset dir="store/src/main/java"/>
                                    <fileset dir="bridge/src/main/java"/>
                                    <fileset dir="records/src/main/java"/>
                                    <fileset dir="typed/src/main/java"/>
                                    <fileset dir="tools/src/main/java"/>
                                </sync>
                                <!-- Scripts put every jar of these directories on the class path. -->
                                <delete>
                                    <fileset dir="${project.build.directory}" includes="ukehi-*.jar,lib/ukehi-*.jar"
                                             excludes="**/*-${project.version}.jar,*-${project.version}-tests.jar,*-${project.version}-sources.jar"/>
                                </delete>
                                <!-- With it, the launcher also runs in a copy of this build that has no sources. -->
                                <copy file="../src/build/source-tree.bash" todir="${project.build.directory}/lib"/>
                            </target>
                        </configuration>
                    </execution>
                    <execution>
                        <id>simulator</id>
                        <phase>process-test-classes</phase>
                        <goals><goal>run</goal></goals>
                        <configuration>
                            <skip>${maven.test.skip}</skip>
                            <target>
                                <!-- SimulatorJarTest fails if a fixture that the simulator uses is missing here. -->
                                <sync todir="${project.build.directory}/simulator" overwrite="true">
                                    <fileset dir="simulator/target/classes"/>
                                    <fileset dir="core/target/test-classes" excludes="**/*Test.class,**/*Test$*"
                                             includes="io/ukehi/sim/*,io/ukehi/internal/raft/*,**/RaftInvariants*"/>
                                    <fileset dir="transport/target/test-classes" includes="**/MemoryOutlet*"/>
                                </sync>
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <!-- The launcher's class path: engine/target/lib holds what the engine's jar needs at run time. -->
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <id>launcher-class-path</id>
                        <phase>package</phase>
                        <goals><goal>copy-dependencies</goal></goals>
                        <configuration>
                            <includeScope>runtime</includeScope>
                            <outputDirectory>${project.build.directory}/lib</outputDirectory>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-javadoc-plugin</artifactId>
                <configuration>
                    <sourcepath>${project.build.directory}/sources</sourcepath>
                    <excludePackageNames>io.ukehi.internal.*</excludePackageNames>
                    <!-- The manual links to its subdirectory "apidocs". -->
                    <outputDirectory>${maven.multiModuleProjectDirectory}/target/site</outputDirectory>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
