/**
 * Weaves class files. Start reading at {@link dev.reknit.weaver.Weaver}; {@code model} reads classes, {@code check}
 * validates annotations, {@code rewrite} changes the bytecode and {@code report} describes the result.
 *
 * <p>Code that runs for every loaded class avoids lambdas and streams, because each takes about a millisecond to link
 * whenever an application starts with the agent.
 */
@NullMarked
package dev.reknit.weaver;

import org.jspecify.annotations.NullMarked;
