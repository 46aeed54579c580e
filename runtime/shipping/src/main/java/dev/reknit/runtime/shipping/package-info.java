/**
 * Log shipping to a standby site, and takeover. Start reading at {@code Shipper} for the primary, at
 * {@link dev.reknit.runtime.shipping.Standby} for the standby, and at {@code Terms} for fencing.
 */
@NullMarked
package dev.reknit.runtime.shipping;

import org.jspecify.annotations.NullMarked;
