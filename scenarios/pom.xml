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
        <module>weaving/suite</module>
        <module>weaving/by-maven-plugin</module>
        <module>weaving/by-byte-buddy</module>
        <module>weaving/by-agent</module>
        <module>weaving/by-attach</module>
        <module>weaving/by-ajc</module>
        <module>weaving/by-aspectj-agent</module>
        <module>faults/combined</module>
        <module>frameworks/console</module>
        <module>frameworks/http-clients</module>
        <module>weaving/languages</module>
        <module>foreign/libraries</module>
        <module>support/manual</module>
        <module>weaving/maven</module>
        <module>faults/recovery</module>
        <module>foreign/stored-data</module>
        <module>faults/clients</module>
        <module>support/conventions</module>
    </modules>

    <properties>
        <!-- The long scenarios. They run by the Maven plugin, by the agent, and with -Pslow in every way. -->
        <scenarios.long>**/UnloggedChanges*Test.java,**/EffectsTest.java,**/ArgumentsTest.java,**/ManualTest.java,**/*MatrixTest.java</scenarios.long>
        <unpublished>true</unpublished>
        <!-- Later releases of the plugin have a jar only in the -jdk5 variant. -->
        <byte-buddy-maven-plugin.version>1.18.7</byte-buddy-maven-plugin.version>
        <jclouds.version>2.7.0</jclouds.version>
        <!-- The tests build their buckets on jclouds, which version 4 no longer uses. The store in memory of 4.4.0
             answers some requests of S3SiteTest with status 500. -->
        <s3proxy.version>3.0.0</s3proxy.version>
        <scenarios.classes>${project.basedir}/../../weaving/suite/target/classes</scenarios.classes>
        <reknit.agent.jar>${project.basedir}/../../../agent/target/reknit-agent.jar</reknit.agent.jar>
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
                        <settingsFile>${project.basedir}/../../weaving/maven/src/it/settings.xml</settingsFile>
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

    <!-- These profiles of the root POM add the modules in which "mvn verify" has no test. -->
    <profiles>
        <profile>
            <id>named-tests</id>
            <activation>
                <property>
                    <name>test</name>
                </property>
            </activation>
            <modules>
                <module>support/integration</module>
            </modules>
        </profile>
        <profile>
            <id>jars</id>
            <modules>
                <module>support/integration</module>
            </modules>
        </profile>
        <profile>
            <id>lint</id>
            <modules>
                <module>support/integration</module>
            </modules>
        </profile>
        <profile>
            <id>full</id>
            <modules>
                <module>support/integration</module>
            </modules>
        </profile>
        <profile>
            <id>rest</id>
            <modules>
                <module>support/integration</module>
            </modules>
        </profile>
        <profile>
            <id>slow</id>
            <properties>
                <scenarios.long>none</scenarios.long>
            </properties>
            <modules>
                <module>support/integration</module>
                <module>frameworks/http-clients-3</module>
            </modules>
        </profile>
    </profiles>
</project>
