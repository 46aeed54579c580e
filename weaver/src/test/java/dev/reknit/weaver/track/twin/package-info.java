/**
 * Runs the same random programs on tracked state and on fully copied state. Start reading at
 * {@link dev.reknit.weaver.track.twin.TwinTest}; {@code World.step} defines the operations.
 */
package dev.reknit.weaver.track.twin;
