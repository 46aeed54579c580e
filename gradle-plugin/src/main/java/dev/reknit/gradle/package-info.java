/**
 * The Gradle plugin {@code dev.reknit}. Start reading at {@link dev.reknit.gradle.ReknitGradlePlugin}.
 */
@NullMarked
package dev.reknit.gradle;

import org.jspecify.annotations.NullMarked;
