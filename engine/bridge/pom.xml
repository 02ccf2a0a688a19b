<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent><groupId>io.ukehi</groupId><artifactId>ukehi-parent</artifactId><version>0.9.0-SNAPSHOT</version><relativePath>../..</relativePath></parent>
    <artifactId>ukehi-bridge</artifactId>
    <name>Ukehi bridge</name>
    <description>Runs services of Aeron Cluster on Ukehi, and serves their clients.</description>

    <properties><forkCount>1</forkCount></properties>

    <dependencies>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-core</artifactId></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-client</artifactId></dependency>
        <dependency><groupId>io.aeron</groupId><artifactId>aeron-cluster</artifactId></dependency>

        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-testkit</artifactId><scope>test</scope></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
                <executions><execution><id>fixtures</id><phase>package</phase></execution></executions>
            </plugin>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
        </plugins>
    </build>
</project>
