/**
 * Child processes of tests, and the selection of slow cases. Start reading at {@link dev.reknit.launcher.ChildJvm} or
 * {@link dev.reknit.launcher.Share}.
 */
@NullMarked
package dev.reknit.launcher;

import org.jspecify.annotations.NullMarked;
