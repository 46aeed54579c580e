/** Child processes of tests. Start reading at {@link dev.reknit.launcher.ChildJvm}. */
@NullMarked
package dev.reknit.launcher;

import org.jspecify.annotations.NullMarked;
