<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <!-- It has no parent: a program that imports a BOM also gets the versions that the BOM's parent sets. -->
    <groupId>io.ukehi</groupId>
    <artifactId>ukehi-bom</artifactId>
    <version>0.9.0-SNAPSHOT</version>
    <packaging>pom</packaging>
    <name>Ukehi BOM</name>
    <description>The versions of Ukehi's artifacts that belong together.</description>
    <licenses>
        <license>
            <name>Apache License, Version 2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0</url>
        </license>
    </licenses>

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
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-micrometer</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
        </dependencies>
    </dependencyManagement>

    <build>
        <plugins>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId><artifactId>maven-site-plugin</artifactId><version>3.22.0</version>
                <!-- The manual is the parent's site. -->
                <executions><execution><id>default-site</id><phase>none</phase></execution></executions>
            </plugin>
        </plugins>
    </build>
</project>
