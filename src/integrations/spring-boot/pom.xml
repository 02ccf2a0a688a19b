<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent><groupId>io.ukehi</groupId><artifactId>ukehi-parent</artifactId><version>0.9.0-SNAPSHOT</version><relativePath>../../..</relativePath></parent>
    <artifactId>ukehi-spring-boot-starter</artifactId>
    <name>Ukehi starter for Spring Boot</name>
    <description>Runs a node for the StateMachine bean of a program with Spring Boot 3.5 or 4.</description>

    <dependencies>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-engine</artifactId></dependency>
        <dependency>
            <groupId>io.ukehi</groupId><artifactId>ukehi-micrometer</artifactId>
            <!-- A program that wants metrics has Micrometer through Spring Boot's actuator. -->
            <exclusions><exclusion><groupId>io.micrometer</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-autoconfigure</artifactId><version>${spring-boot.version}</version></dependency>
        <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><version>${micrometer.version}</version><optional>true</optional></dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-web</artifactId><version>${spring-boot.version}</version>
            <optional>true</optional>
            <!-- Logback would print every debug line of the tests. -->
            <exclusions><exclusion><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-logging</artifactId></exclusion></exclusions>
        </dependency>
        <!-- The health classes of Spring Boot 3, and those of Spring Boot 4. A program has one of the two. -->
        <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-actuator</artifactId><version>${spring-boot.version}</version><optional>true</optional></dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId><artifactId>spring-boot-health</artifactId><version>${spring-boot-4.version}</version>
            <optional>true</optional>
            <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <!-- It brings Spring's test framework, which loads TestIsolationFactory in a program's tests. -->
        <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-test</artifactId><version>${spring-boot.version}</version><scope>provided</scope></dependency>
        <!-- Without it, the compiler warns of the annotations in the classes of Micrometer and Spring. -->
        <dependency><groupId>com.google.code.findbugs</groupId><artifactId>jsr305</artifactId><version>${jsr305.version}</version><scope>provided</scope></dependency>

        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <!-- Spring Boot's ApplicationContextRunner needs it. -->
        <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version><scope>test</scope></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <archive><manifestEntries><Automatic-Module-Name>io.ukehi.spring</Automatic-Module-Name></manifestEntries></archive>
                </configuration>
            </plugin>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
        </plugins>
    </build>
</project>
