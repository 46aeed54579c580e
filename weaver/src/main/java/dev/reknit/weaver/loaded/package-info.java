/**
 * Weaves classes that are already loaded, where the JVM allows only method bodies to change. Start reading at
 * {@link dev.reknit.weaver.loaded.LoadedRewriter}.
 */
@NullMarked
package dev.reknit.weaver.loaded;

import org.jspecify.annotations.NullMarked;
