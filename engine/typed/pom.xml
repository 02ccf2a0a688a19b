<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent><groupId>io.ukehi</groupId><artifactId>ukehi-parent</artifactId><version>0.9.0-SNAPSHOT</version><relativePath>../..</relativePath></parent>
    <artifactId>ukehi-typed</artifactId>
    <name>Ukehi typed machines</name>
    <description>State machines, tables, a client and a tester that work with Java records.</description>

    <dependencies>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-tables</artifactId></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-records</artifactId></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-client</artifactId></dependency>
        <!-- Only TypedTester uses it. A program with ukehi-engine has it already. -->
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-testkit</artifactId><optional>true</optional></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
        </plugins>
    </build>
</project>
