<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <groupId>com.example</groupId>
    <artifactId>topic-link</artifactId>
    <version>1</version>

    <properties>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
        <maven.compiler.release>25</maven.compiler.release>
        <ukehi.version>0.9.0-SNAPSHOT</ukehi.version>
        <!-- Agrona's buffers need this option, in tests and in the program. -->
        <argLine>--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED</argLine>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.ukehi</groupId>
            <artifactId>ukehi-engine</artifactId>
            <version>${ukehi.version}</version>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
            <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
            <plugin><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version></plugin>
            <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        </plugins>
    </build>
</project>
