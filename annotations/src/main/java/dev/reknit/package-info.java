/**
 * The annotations, with their handler interfaces and exceptions. Start reading at {@link dev.reknit.Retry}. For a
 * remote call, use {@link dev.reknit.preset.Resilient}.
 *
 * <p>Nothing here does anything by itself. A class takes effect once it is woven, by the Maven plugin at build time or
 * by {@code -javaagent:reknit-agent.jar} at run time.
 */
@NullMarked
package dev.reknit;

import org.jspecify.annotations.NullMarked;
