/**
 * The module declaration and support code of the jar that depends on all runtime jars. Start reading at
 * {@link dev.reknit.runtime.all.RuntimeOpener}.
 */
@NullMarked
package dev.reknit.runtime.all;

import org.jspecify.annotations.NullMarked;
