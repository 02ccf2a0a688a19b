<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent><groupId>io.ukehi</groupId><artifactId>ukehi-parent</artifactId><version>0.9.0-SNAPSHOT</version><relativePath>../..</relativePath></parent>
    <artifactId>ukehi-core</artifactId>
    <name>Ukehi core</name>
    <description>Consensus, log, snapshots and applying: deterministic, without Aeron and without threads of its own.</description>

    <dependencies>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-api</artifactId></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-codecs</artifactId></dependency>

        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <!-- The simulator runs this module as it is, so it must stay without Aeron's threads and sockets. -->
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-enforcer-plugin</artifactId>
                <executions>
                    <execution>
                        <id>no-aeron</id>
                        <goals><goal>enforce</goal></goals>
                        <configuration>
                            <rules>
                                <bannedDependencies>
                                    <excludes><exclude>io.aeron</exclude></excludes>
                                    <message>ukehi-core must not use Aeron. Define a port here, and implement it in ukehi-node.</message>
                                </bannedDependencies>
                            </rules>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
                <executions><execution><id>fixtures</id><phase>package</phase></execution></executions>
            </plugin>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
        </plugins>
    </build>
</project>
