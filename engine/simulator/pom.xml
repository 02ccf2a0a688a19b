<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent><groupId>io.ukehi</groupId><artifactId>ukehi-parent</artifactId><version>0.9.0-SNAPSHOT</version><relativePath>../..</relativePath></parent>
    <artifactId>ukehi-simulator</artifactId>
    <name>Ukehi simulator</name>
    <description>Runs clusters on simulated clocks, networks and disks. Users get it in the test jar of ukehi-engine.</description>

    <properties>
        <maven.test.skip>false</maven.test.skip>
        <maven.deploy.skip>true</maven.deploy.skip>
    </properties>

    <dependencies>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-tools</artifactId></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-testkit</artifactId></dependency>
        <!-- The simulated disk and other fixtures stay in these modules, whose own tests need them. -->
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-core</artifactId><type>test-jar</type></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-transport</artifactId><type>test-jar</type></dependency>

        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-typed</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-testkit</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-bridge</artifactId><type>test-jar</type><scope>test</scope></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <!-- The fixtures exist only if Maven compiles tests, so the simulator is compiled only then too. -->
                <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
                <executions>
                    <execution>
                        <id>default-compile</id>
                        <phase>process-test-sources</phase>
                        <configuration><skipMain>${maven.test.skip}</skipMain></configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <!-- Maven gives a module's classes to other modules only if something has run in its phase "compile". -->
                <groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId>
                <executions><execution><id>default-resources</id><phase>compile</phase></execution></executions>
            </plugin>
        </plugins>
    </build>
</project>
