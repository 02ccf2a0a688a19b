<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
    <id>archive</id>
    <formats><format>tar.gz</format></formats>
    <files>
        <file><source>../../ukehi</source><outputDirectory>bin</outputDirectory><fileMode>0755</fileMode></file>
        <file><source>ukehi</source><fileMode>0755</fileMode></file>
        <file><source>../../LICENSE</source></file>
    </files>
    <fileSets>
        <fileSet><directory>target/completion</directory><outputDirectory>completion</outputDirectory></fileSet>
        <fileSet><directory>../main/dist</directory><outputDirectory>conf</outputDirectory></fileSet>
    </fileSets>
    <dependencySets>
        <dependencySet><outputDirectory>lib</outputDirectory><useProjectArtifact>false</useProjectArtifact></dependencySet>
    </dependencySets>
</assembly>
