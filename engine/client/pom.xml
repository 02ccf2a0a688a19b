<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent><groupId>io.ukehi</groupId><artifactId>ukehi-parent</artifactId><version>0.9.0-SNAPSHOT</version><relativePath>../..</relativePath></parent>
    <artifactId>ukehi-client</artifactId>
    <name>Ukehi client</name>
    <description>Sends commands and queries to a cluster, and follows its log. It includes the media driver's setup and security.</description>

    <dependencies>
        <!-- This jar has its classes, because released scripts name only this jar. -->
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-transport</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-api</artifactId></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-codecs</artifactId></dependency>
        <dependency><groupId>io.aeron</groupId><artifactId>aeron-client</artifactId></dependency>
        <dependency><groupId>io.aeron</groupId><artifactId>aeron-driver</artifactId></dependency>

        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-transport</artifactId><type>test-jar</type><scope>test</scope></dependency>
    </dependencies>

    <build>
        <resources><resource><directory>../transport/target/classes</directory></resource></resources>
        <plugins>
            <plugin>
                <!-- Removes the classes that the transport no longer has, as in ../pom.xml. Below "internal" this module has only "client". -->
                <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
                <executions>
                    <execution><id>readable-jar</id><phase>none</phase></execution>
                    <execution>
                        <id>transport</id>
                        <phase>generate-test-sources</phase>
                        <goals><goal>run</goal></goals>
                        <configuration>
                            <target>
                                <sync todir="${project.build.outputDirectory}/io/ukehi/internal">
                                    <fileset dir="../transport/target/classes/io/ukehi/internal"/>
                                    <preserveintarget><include name="client/**"/></preserveintarget>
                                </sync>
                                <sync todir="${project.build.directory}/sources">
                                    <fileset dir="../transport/src/main/java"/><fileset dir="src/main/java"/>
                                </sync>
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution><id>fixtures</id><phase>package</phase></execution>
                    <execution>
                        <id>sources</id><phase>package</phase><goals><goal>jar</goal></goals>
                        <configuration><classesDirectory>${project.build.directory}/sources</classesDirectory><classifier>sources</classifier></configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
