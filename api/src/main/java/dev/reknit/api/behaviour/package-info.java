/**
 * Selects the tests of a release that {@code .ci/release-tests} runs against the current jars, and judges their results.
 * Start reading at {@link dev.reknit.api.behaviour.ReleaseTests}.
 */
@NullMarked
package dev.reknit.api.behaviour;

import org.jspecify.annotations.NullMarked;
