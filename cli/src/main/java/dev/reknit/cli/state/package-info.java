/**
 * The state of an object, decoded without its classes, and its notations. Start reading at
 * {@link dev.reknit.cli.state.State}.
 */
@NullMarked
package dev.reknit.cli.state;

import org.jspecify.annotations.NullMarked;
