<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent><groupId>io.ukehi</groupId><artifactId>ukehi-parent</artifactId><version>0.9.0-SNAPSHOT</version><relativePath>../..</relativePath></parent>
    <artifactId>ukehi-trials</artifactId>
    <name>Ukehi trials</name>
    <description>Compiles the programs of the trials, and runs two scenarios as long tests. Only the profile "stress" builds it.</description>

    <properties>
        <maven.install.skip>true</maven.install.skip>
        <maven.deploy.skip>true</maven.deploy.skip>
    </properties>

    <dependencies>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-engine</artifactId></dependency>
        <!-- The engine's test jar has these classes too, but only from the phase "package" on. -->
        <dependency>
            <groupId>io.ukehi</groupId><artifactId>ukehi-simulator</artifactId>
            <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>io.aeron</groupId><artifactId>aeron-cluster</artifactId></dependency>
        <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    </dependencies>

    <build>
        <sourceDirectory>${project.basedir}</sourceDirectory>
        <plugins>
            <plugin>
                <groupId>org.codehaus.mojo</groupId><artifactId>build-helper-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <goals><goal>add-source</goal></goals>
                        <configuration><sources><source>../examples/ledger/src/main/java</source></sources></configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
                <configuration>
                    <excludes><exclude>src/**</exclude></excludes>
                    <!-- Some steps of .ci skip what the ordinary build has compiled, but that build lacks this module. -->
                    <skipMain>false</skipMain>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId><artifactId>maven-checkstyle-plugin</artifactId>
                <configuration>
                    <sourceDirectories><sourceDirectory>${project.basedir}</sourceDirectory></sourceDirectories>
                    <includeTestSourceDirectory>false</includeTestSourceDirectory>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
