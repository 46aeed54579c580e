/**
 * Keeps a copy of a store at another place, which can take over. Start reading at {@code Shipper} for the first place,
 * at {@link dev.reknit.runtime.shipping.Standby} for the second, and at {@code Terms} for what keeps them apart.
 */
@NullMarked
package dev.reknit.runtime.shipping;

import org.jspecify.annotations.NullMarked;
