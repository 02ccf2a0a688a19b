<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent><groupId>io.ukehi</groupId><artifactId>ukehi-parent</artifactId><version>0.9.0-SNAPSHOT</version><relativePath>../..</relativePath></parent>
    <artifactId>ukehi-tools</artifactId>
    <name>Ukehi tools</name>
    <description>The command line: members, operations, offline tools, demo, chaos and load.</description>

    <dependencies>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-node</artifactId></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-store</artifactId></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-bridge</artifactId></dependency>
        <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
        <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
        <dependency><groupId>org.json</groupId><artifactId>json</artifactId></dependency>
        <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>

        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-testkit</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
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
