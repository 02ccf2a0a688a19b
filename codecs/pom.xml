<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent><groupId>io.ukehi</groupId><artifactId>ukehi-parent</artifactId><version>0.9.0-SNAPSHOT</version></parent>
    <artifactId>ukehi-codecs</artifactId>
    <name>Ukehi codecs</name>
    <description>SBE schemas of peer messages, client messages, entry payloads and the relay's messages; flyweights are generated here at build time.</description>

    <dependencies>
        <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>exec-maven-plugin</artifactId>
                <configuration>
                    <includeProjectDependencies>false</includeProjectDependencies>
                    <includePluginDependencies>true</includePluginDependencies>
                    <mainClass>uk.co.real_logic.sbe.SbeTool</mainClass>
                </configuration>
                <executions>
                    <execution>
                        <id>sbe</id>
                        <phase>generate-sources</phase>
                        <goals><goal>java</goal></goals>
                        <configuration>
                            <systemProperties>
                                <systemProperty><key>sbe.output.dir</key><value>${project.build.directory}/generated-sources/sbe</value></systemProperty>
                                <systemProperty><key>sbe.target.language</key><value>Java</value></systemProperty>
                                <systemProperty><key>sbe.validation.stop.on.error</key><value>true</value></systemProperty>
                            </systemProperties>
                            <arguments>
                                <argument>${project.basedir}/src/main/resources/sbe/peer-messages.xml</argument>
                                <argument>${project.basedir}/src/main/resources/sbe/client-messages.xml</argument>
                                <argument>${project.basedir}/src/main/resources/sbe/entry-payloads.xml</argument>
                                <argument>${project.basedir}/src/main/resources/sbe/relay-messages.xml</argument>
                            </arguments>
                        </configuration>
                    </execution>
                    <execution>
                        <!-- Users run it by hand for other languages: exec:java@relay -Dsbe.target.language=C -Dsbe.output.dir=DIRECTORY -->
                        <id>relay</id>
                        <configuration>
                            <systemProperties><systemProperty><key>sbe.target.namespace</key><value>relay</value></systemProperty></systemProperties>
                            <arguments><argument>${project.basedir}/src/main/resources/sbe/relay-messages.xml</argument></arguments>
                        </configuration>
                    </execution>
                </executions>
                <dependencies>
                    <dependency><groupId>uk.co.real-logic</groupId><artifactId>sbe-tool</artifactId><version>${sbe.version}</version></dependency>
                </dependencies>
            </plugin>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>build-helper-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <phase>generate-sources</phase>
                        <goals><goal>add-source</goal></goals>
                        <configuration><sources><source>${project.build.directory}/generated-sources/sbe</source></sources></configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin><groupId>org.moditect</groupId><artifactId>moditect-maven-plugin</artifactId></plugin>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId></plugin>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-javadoc-plugin</artifactId>
                <configuration>
                    <!-- Only these enumerations are API. -->
                    <sourceFileIncludes>
                        <include>**/client/AdminCode.java</include><include>**/client/Consistency.java</include>
                        <include>**/client/NodeRole.java</include><include>**/client/QueryCode.java</include>
                        <include>**/client/ReplyCode.java</include>
                    </sourceFileIncludes>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
