/**
 * Rewrites the bytecode of a class according to its plan. Start reading at
 * {@link dev.reknit.weaver.rewrite.ClassRewriter}. {@link dev.reknit.weaver.rewrite.SplitMethod} moves a body into a
 * method of its own, and {@link dev.reknit.weaver.rewrite.AttemptsWrapper} and
 * {@link dev.reknit.weaver.rewrite.StateWrapper} generate the code that replaces the body.
 */
@NullMarked
package dev.reknit.weaver.rewrite;

import org.jspecify.annotations.NullMarked;
