/**
 * Reads the settings of Resilience4j, also those of Spring Cloud's breakers. Start reading at
 * {@link dev.reknit.spring.internal.resilience4j.Resilience4jSettings}.
 */
@NullMarked
package dev.reknit.spring.internal.resilience4j;

import org.jspecify.annotations.NullMarked;
