/**
 * Weaves class files. Start reading at {@link dev.reknit.weaver.Weaver}; {@code model} reads classes, {@code check}
 * validates annotations, {@code rewrite} changes the bytes and {@code report} says what was done.
 *
 * <p>Code that runs for every loaded class avoids lambdas and streams: each takes about a millisecond to link, at every
 * start of an application with the agent.
 */
@NullMarked
package dev.reknit.weaver;

import org.jspecify.annotations.NullMarked;
