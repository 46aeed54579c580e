/** Exports Reknit's meters to a Micrometer registry. Start reading at {@link dev.reknit.micrometer.ReknitMeters}. */
@NullMarked
package dev.reknit.micrometer;

import org.jspecify.annotations.NullMarked;
