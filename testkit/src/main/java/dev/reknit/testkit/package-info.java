/**
 * Support for testing guarded code without waiting in real time. Start reading at
 * {@link dev.reknit.testkit.ReknitTest}, the annotation for test classes; {@link dev.reknit.testkit.VirtualTime} and
 * {@link dev.reknit.testkit.RecordedEvents} also work without JUnit.
 */
@NullMarked
package dev.reknit.testkit;

import org.jspecify.annotations.NullMarked;
