<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent><groupId>io.ukehi</groupId><artifactId>ukehi-parent</artifactId><version>0.9.0-SNAPSHOT</version><relativePath>../..</relativePath></parent>
    <artifactId>ukehi-node</artifactId>
    <name>Ukehi node</name>
    <description>Runs a member: its threads, its connections to peers and clients, and its HTTP endpoint.</description>

    <dependencies>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-core</artifactId></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-archive</artifactId></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-client</artifactId></dependency>

        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-transport</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>org.json</groupId><artifactId>json</artifactId><scope>test</scope></dependency>
        <!-- The tests compare the text of /metrics with what these write. -->
        <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-model</artifactId><version>${prometheus.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>${prometheus.version}</version><scope>test</scope></dependency>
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
