<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent><groupId>io.ukehi</groupId><artifactId>ukehi-parent</artifactId><version>0.9.0-SNAPSHOT</version><relativePath>../..</relativePath></parent>
    <artifactId>ukehi-examples</artifactId>
    <name>Ukehi examples</name>
    <description>Compiles and tests the wallet on the oldest Spring Boot that the starter supports; the engine's tests run the other examples. The pom.xml of each example is for users, and needs an installed Ukehi.</description>

    <properties>
        <forkCount>1</forkCount>
        <maven.install.skip>true</maven.install.skip>
        <maven.deploy.skip>true</maven.deploy.skip>
    </properties>

    <dependencies>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
        <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-web</artifactId><version>${spring-boot.version}</version></dependency>
        <!-- Without it, the compiler warns of the annotations in the classes of Micrometer and Spring. -->
        <dependency><groupId>com.google.code.findbugs</groupId><artifactId>jsr305</artifactId><version>${jsr305.version}</version><scope>provided</scope></dependency>
    </dependencies>

    <build>
        <sourceDirectory>wallet/src/main/java</sourceDirectory>
        <testSourceDirectory>wallet/src/test/java</testSourceDirectory>
        <resources><resource><directory>wallet/src/main/resources</directory></resource></resources>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId><artifactId>maven-checkstyle-plugin</artifactId>
                <configuration>
                    <sourceDirectories><sourceDirectory>${project.basedir}</sourceDirectory></sourceDirectories>
                    <includeTestSourceDirectory>false</includeTestSourceDirectory>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
                <configuration><workingDirectory>${project.basedir}/wallet</workingDirectory></configuration>
            </plugin>
        </plugins>
    </build>
</project>
