<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent><groupId>io.ukehi</groupId><artifactId>ukehi-parent</artifactId><version>0.9.0-SNAPSHOT</version><relativePath>../..</relativePath></parent>
    <artifactId>ukehi-archive</artifactId>
    <name>Ukehi archive</name>
    <description>Copies the log and snapshots into an archive, and replays them without a cluster.</description>

    <properties><forkCount>1</forkCount></properties>

    <dependencies>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-core</artifactId></dependency>

        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
        </plugins>
    </build>
</project>
