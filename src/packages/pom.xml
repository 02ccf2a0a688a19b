<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent><groupId>io.ukehi</groupId><artifactId>ukehi-parent</artifactId><version>0.9.0-SNAPSHOT</version><relativePath>../..</relativePath></parent>
    <artifactId>ukehi</artifactId>
    <packaging>pom</packaging>
    <name>Ukehi packages</name>
    <description>What an operator installs: an archive and a Debian package.</description>

    <properties>
        <!-- In UTC. The plugin's own time is the fixed one of reproducible builds. -->
        <maven.build.timestamp.format>yyyyMMddHHmmss</maven.build.timestamp.format>
    </properties>

    <dependencies>
        <dependency><groupId>io.ukehi</groupId><artifactId>ukehi-engine</artifactId></dependency>
        <!-- The command line's libraries: the engine does not pass them on. -->
        <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
        <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
        <dependency><groupId>org.json</groupId><artifactId>json</artifactId></dependency>
        <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
        <dependency><groupId>io.aeron</groupId><artifactId>aeron-cluster</artifactId></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>exec-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <id>completion</id>
                        <phase>prepare-package</phase>
                        <goals><goal>exec</goal></goals>
                        <configuration>
                            <executable>${java.home}/bin/java</executable>
                            <arguments>
                                <argument>${jvm.opens}</argument><argument>-cp</argument><classpath/>
                                <argument>io.ukehi.cli.UkehiTool</argument><argument>generate-completion</argument>
                            </arguments>
                            <outputFile>${project.build.directory}/completion/ukehi</outputFile>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-antrun-plugin</artifactId>
                <executions>
                    <execution><id>readable-jar</id><phase>none</phase></execution>
                    <execution>
                        <id>other-versions</id>
                        <phase>prepare-package</phase>
                        <goals><goal>run</goal></goals>
                        <configuration>
                            <target>
                                <!-- The manual's commands find the packages by a pattern, so those of another version must go. -->
                                <mkdir dir="${project.build.directory}"/>
                                <delete><fileset dir="${project.build.directory}" includes="ukehi-*.tar.gz,ukehi_*"/></delete>
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-assembly-plugin</artifactId>
                <version>3.8.0</version>
                <executions>
                    <execution>
                        <id>archive</id>
                        <phase>package</phase>
                        <goals><goal>single</goal></goals>
                        <configuration>
                            <appendAssemblyId>false</appendAssemblyId>
                            <descriptors><descriptor>archive.xml</descriptor></descriptors>
                            <tarLongFileMode>posix</tarLongFileMode>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <!-- Writes Debian packages on every system. -->
                <groupId>org.vafer</groupId>
                <artifactId>jdeb</artifactId>
                <version>1.15</version>
                <executions>
                    <execution>
                        <phase>package</phase>
                        <goals><goal>jdeb</goal></goals>
                        <configuration>
                            <controlDir>${project.basedir}/deb</controlDir>
                            <deb>${project.build.directory}/ukehi_${project.version}_all.deb</deb>
                            <!-- apt installs a package only if its version is higher than the installed one. -->
                            <snapshotExpand>true</snapshotExpand>
                            <snapshotTemplate>SNAPSHOT.${maven.build.timestamp}</snapshotTemplate>
                            <attach>false</attach>
                            <skipPOMs>false</skipPOMs>
                            <dataSet>
                                <!-- The archive has all files; each goes to Debian's place for its kind. -->
                                <data>
                                    <type>archive</type>
                                    <src>${project.build.directory}/${project.build.finalName}.tar.gz</src>
                                    <includes>*/bin/**,*/lib/**,*/conf/prometheus-alerts.yml,*/conf/grafana-dashboard.json</includes>
                                    <mapper><type>perm</type><strip>1</strip><prefix>/usr/share/ukehi</prefix></mapper>
                                </data>
                                <data>
                                    <type>file</type><src>${project.build.directory}/completion/ukehi</src>
                                    <mapper><type>perm</type><prefix>/usr/share/bash-completion/completions</prefix></mapper>
                                </data>
                                <data>
                                    <type>link</type><symlink>true</symlink>
                                    <linkName>/usr/bin/ukehi</linkName><linkTarget>/usr/share/ukehi/bin/ukehi</linkTarget>
                                </data>
                                <data>
                                    <type>file</type><src>${project.basedir}/../main/dist/node.properties</src>
                                    <conffile>true</conffile>
                                    <mapper><type>perm</type><prefix>/etc/ukehi</prefix></mapper>
                                </data>
                                <data><type>template</type><paths><path>/etc/ukehi/security</path></paths></data>
                                <data>
                                    <type>file</type><src>${project.basedir}/../main/dist/ukehi.service</src>
                                    <mapper><type>perm</type><prefix>/usr/lib/systemd/system</prefix></mapper>
                                </data>
                                <data>
                                    <type>file</type><src>${project.basedir}/../../LICENSE</src>
                                    <dst>copyright</dst>
                                    <mapper><type>perm</type><prefix>/usr/share/doc/ukehi</prefix></mapper>
                                </data>
                            </dataSet>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
