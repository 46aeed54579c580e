/**
 * Tracks the objects of a live graph, and writes them whole or as edits. Start reading at
 * {@link dev.reknit.runtime.encoding.write.GraphEncoding}, and for edits at
 * {@link dev.reknit.runtime.encoding.write.History}.
 */
@NullMarked
package dev.reknit.runtime.encoding.write;

import org.jspecify.annotations.NullMarked;
