<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent><groupId>io.ukehi</groupId><artifactId>ukehi-parent</artifactId><version>0.9.0-SNAPSHOT</version><relativePath>../..</relativePath></parent>
    <artifactId>ukehi-transport</artifactId>
    <name>Ukehi transport</name>
    <description>The media driver's setup, security, TCP ports and threads, for nodes and clients. The jar ukehi-client has these classes too.</description>

    <dependencies>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-api</artifactId></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-codecs</artifactId></dependency>
        <dependency><groupId>io.aeron</groupId><artifactId>aeron-client</artifactId></dependency>
        <dependency><groupId>io.aeron</groupId><artifactId>aeron-driver</artifactId></dependency>
        <!-- Only Authority uses it, and only the command line and tests issue certificates. -->
        <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><optional>true</optional></dependency>

        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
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
