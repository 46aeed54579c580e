/** A service that sells seats. Start reading at {@link dev.reknit.samples.booking.Bookings}. */
@NullMarked
package dev.reknit.samples.booking;

import org.jspecify.annotations.NullMarked;
