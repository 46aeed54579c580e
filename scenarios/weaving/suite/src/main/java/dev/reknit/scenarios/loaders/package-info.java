/**
 * A class for testing class loaders with restricted visibility. Start reading at
 * {@link dev.reknit.scenarios.loaders.Isolated}.
 */
@NullMarked
package dev.reknit.scenarios.loaders;

import org.jspecify.annotations.NullMarked;
