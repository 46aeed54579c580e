/**
 * Weaves class files. Start reading at {@link dev.reknit.weaver.Weaver}; {@code model} reads classes, {@code check}
 * validates annotations, {@code rewrite} changes the bytes and {@code report} says what was done.
 *
 * <p>Code that runs while classes are loaded has no lambdas and no streams: each takes about a millisecond when it is
 * first linked, in every start of every program with the agent.
 */
@NullMarked
package dev.reknit.weaver;

import org.jspecify.annotations.NullMarked;
