<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent><groupId>io.ukehi</groupId><artifactId>ukehi-parent</artifactId><version>0.9.0-SNAPSHOT</version><relativePath>../..</relativePath></parent>
    <artifactId>ukehi-system-tests</artifactId>
    <name>Ukehi system tests</name>
    <description>Tests of whole clusters, processes, commands, the manual and released data.</description>

    <properties>
        <maven.install.skip>true</maven.install.skip>
        <maven.deploy.skip>true</maven.deploy.skip>
    </properties>

    <dependencies>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-tools</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-typed</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-simulator</artifactId><scope>test</scope></dependency>

        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-transport</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-client</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-node</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-tables</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-store</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-bridge</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-tools</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <!-- A database in the process, for the example of a guarded table. -->
        <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><scope>test</scope></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <!-- The tests of the manual run these examples. Their own pom.xml files need an installed Ukehi. -->
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>build-helper-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <goals><goal>add-test-source</goal></goals>
                        <configuration>
                            <sources>
                                <source>${project.build.directory}/samples</source>
                                <source>../../src/examples/ledger/src/main/java</source>
                                <source>../../src/examples/ledger/src/test/java</source>
                                <source>../../src/examples/order-book/src/main/java</source>
                                <source>../../src/examples/topic-link/src/main/java</source>
                                <source>../../src/examples/relay-counter/src/main/java</source>
                                <source>../../src/examples/relay-gateway/src/main/java</source>
                            </sources>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
                <executions><execution><id>default-jar</id><phase>none</phase></execution></executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
                <executions>
                    <execution><id>readable-jar</id><phase>none</phase></execution>
                    <execution>
                        <!-- The source root of this sample also has tests, which need the engine's finished jar. -->
                        <id>samples</id>
                        <phase>generate-test-sources</phase>
                        <goals><goal>run</goal></goals>
                        <configuration>
                            <target>
                                <sync todir="${project.build.directory}/samples">
                                    <fileset dir="${project.basedir}/../src/test/java" includes="io/ukehi/example/**"/>
                                </sync>
                            </target>
                        </configuration>
                    </execution>
                    <execution>
                        <!-- Maven puts this directory on the class path, and javac warns if it is missing. -->
                        <id>no-classes</id>
                        <phase>generate-test-sources</phase>
                        <goals><goal>run</goal></goals>
                        <configuration><target><mkdir dir="${project.build.outputDirectory}"/></target></configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
