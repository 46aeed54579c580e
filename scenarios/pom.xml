<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-parent</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>reknit-scenarios</artifactId>
    <packaging>pom</packaging>
    <name>Reknit: scenarios</name>
    <description>Tests from the outside: ways of weaving, builds and frameworks, faults and load, foreign and released code. See README.md.</description>

    <modules>
        <module>classes</module>
        <module>by-maven-plugin</module>
        <module>by-byte-buddy</module>
        <module>by-agent</module>
        <module>by-attach</module>
        <module>by-ajc</module>
        <module>by-aspectj-agent</module>
        <module>alerts</module>
        <module>balanced-clients</module>
        <module>async</module>
        <module>combined</module>
        <module>console</module>
        <module>costs</module>
        <module>http-clients</module>
        <module>languages</module>
        <module>libraries</module>
        <module>manual</module>
        <module>maven</module>
        <module>migration</module>
        <module>platforms</module>
        <module>programs</module>
        <module>releases</module>
        <module>remote</module>
        <module>sites</module>
        <module>soak</module>
        <module>stops</module>
        <module>suites</module>
        <module>starter</module>
        <module>toolchain</module>
        <module>house</module>
    </modules>

    <properties>
        <!-- The long scenarios. They run by the Maven plugin, by the agent on the newer Java, and with -Pslow in every way. -->
        <scenarios.long>**/UnloggedChanges*Test.java,**/EffectsTest.java,**/ArgumentsTest.java,**/ManualTest.java,**/*MatrixTest.java</scenarios.long>
        <unpublished>true</unpublished>
        <!-- The newest that is not the -jdk5 variant. -->
        <byte-buddy-maven-plugin.version>1.18.7</byte-buddy-maven-plugin.version>
        <scenarios.classes>${project.basedir}/../classes/target/classes</scenarios.classes>
        <reknit.agent.jar>${project.basedir}/../../agent/target/reknit-agent.jar</reknit.agent.jar>
    </properties>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>dev.reknit</groupId>
                <artifactId>reknit-scenarios-classes</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.reknit</groupId>
                <artifactId>reknit-scenarios-classes</artifactId>
                <version>${project.version}</version>
                <type>test-jar</type>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <dependencies>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-annotations</artifactId>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-testkit</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Makes subclasses as containers do. -->
        <dependency>
            <groupId>net.bytebuddy</groupId>
            <artifactId>byte-buddy</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.assertj</groupId>
            <artifactId>assertj-core</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-test-launcher</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <pluginManagement>
            <plugins>
                <!-- Builds the projects in src/it, from a local repository of their own. -->
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-invoker-plugin</artifactId>
                    <configuration>
                        <cloneProjectsTo>${project.build.directory}/it</cloneProjectsTo>
                        <localRepositoryPath>${project.build.directory}/it-repository</localRepositoryPath>
                        <settingsFile>${project.basedir}/../maven/src/it/settings.xml</settingsFile>
                        <postBuildHookScript>verify</postBuildHookScript>
                        <parallelThreads>2</parallelThreads>
                        <streamLogs>false</streamLogs>
                        <!-- Also under maven.test.failure.ignore, since .ci/run finds only the failures of Surefire and Failsafe. -->
                        <ignoreFailures>false</ignoreFailures>
                        <mavenOpts>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xshare:auto</mavenOpts>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-surefire-plugin</artifactId>
                    <configuration>
                        <dependenciesToScan>
                            <dependency>dev.reknit:reknit-scenarios-classes:test-jar</dependency>
                        </dependenciesToScan>
                        <systemPropertyVariables>
                            <reknit.scenarios.way>${project.artifactId}</reknit.scenarios.way>
                            <reknit.scenarios.newerJava>${newer.java.home}</reknit.scenarios.newerJava>
                        </systemPropertyVariables>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-jar-plugin</artifactId>
                    <configuration>
                        <skipIfEmpty>true</skipIfEmpty>
                    </configuration>
                </plugin>
            </plugins>
        </pluginManagement>
    </build>

    <profiles>
        <profile>
            <id>slow</id>
            <properties>
                <scenarios.long>none</scenarios.long>
            </properties>
            <modules>
                <module>http-clients-3</module>
            </modules>
        </profile>
    </profiles>
</project>
