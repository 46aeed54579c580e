/**
 * Weaves classes while an application loads them. Start reading at {@link dev.reknit.agent.ReknitAgent}, which the JVM
 * calls, and which installs {@link dev.reknit.agent.WeavingTransformer}. The package {@code log} passes events to the
 * application log, and {@code command} implements {@code java -jar}.
 */
@NullMarked
package dev.reknit.agent;

import org.jspecify.annotations.NullMarked;
