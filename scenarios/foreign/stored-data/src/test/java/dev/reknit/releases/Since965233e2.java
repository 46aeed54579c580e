package dev.reknit.releases;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs a test with each {@link Release} that has journal bounds, workflow messages and constructor values. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest
@MethodSource("dev.reknit.releases.Release#since965233e2")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the fixtures record paths under /proc/self/cwd")
@interface Since965233e2 {}
