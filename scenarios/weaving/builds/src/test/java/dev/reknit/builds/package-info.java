/**
 * Builds with a real Gradle and a real Maven. Start reading at {@link dev.reknit.builds.RandomEdits}.
 */
@NullMarked
package dev.reknit.builds;

import org.jspecify.annotations.NullMarked;
