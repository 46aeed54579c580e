/**
 * Crash tests for code that keeps state in files, at every operation on a file. Start reading at
 * {@link dev.reknit.testkit.crash.CrashSuite}; {@link dev.reknit.testkit.crash.SimulatedDisk} simulates the data loss.
 */
@NullMarked
package dev.reknit.testkit.crash;

import org.jspecify.annotations.NullMarked;
