plugins {
    id("dev.reknit") // The order must not matter.
    kotlin("jvm") version "2.4.21"
    application
}

dependencies {
    implementation("dev.reknit:reknit-runtime:@version@")
    implementation("dev.reknit:reknit-kotlin:@version@")
    testImplementation("junit:junit:4.13.2")
}

reknit {
    failOnWarning = true
}

application {
    mainClass = "ShopKt"
}

tasks.test {
    testLogging.events("passed")
}

tasks.register<JavaExec>("runJar") {
    classpath(tasks.jar, configurations.runtimeClasspath)
    mainClass = application.mainClass
}

val associated = kotlin.target.compilations.create("associated") {
    associateWith(kotlin.target.compilations["main"])
}

tasks.register<JavaExec>("runAssociated") {
    classpath = sourceSets[associated.name].runtimeClasspath
    mainClass = application.mainClass
}

val earlyPath = sourceSets["main"].runtimeClasspath.asPath

tasks.register<JavaExec>("runEarlyPath") {
    dependsOn(tasks.classes)
    classpath(earlyPath.split(File.pathSeparator))
    mainClass = application.mainClass
}
