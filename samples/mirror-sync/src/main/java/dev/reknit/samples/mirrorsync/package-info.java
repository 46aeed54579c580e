/**
 * Copies a tree of files from faulty mirrors, and compares Reknit's events with the injected faults. Start reading at
 * {@link dev.reknit.samples.mirrorsync.MirrorSync}, the command; the code that is protected is in
 * {@link dev.reknit.samples.mirrorsync.client}.
 */
@NullMarked
package dev.reknit.samples.mirrorsync;

import org.jspecify.annotations.NullMarked;
