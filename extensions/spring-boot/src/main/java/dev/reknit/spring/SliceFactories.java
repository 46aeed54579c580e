package dev.reknit.spring;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;

/** Gives every test slice Spring Cloud's factories, unless it has its own. {@link TestContextSupport} registers it. */
@ConditionalOnProperty(name = EnableAutoConfiguration.ENABLED_OVERRIDE_PROPERTY, havingValue = "false")
@ImportAutoConfiguration(ReknitCloudAutoConfiguration.class)
final class SliceFactories {}
