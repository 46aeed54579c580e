/**
 * Leases with fencing tokens, for locks, leaders and stores. Start reading at
 * {@link dev.reknit.jdbc.lease.Leases}.
 */
@NullMarked
package dev.reknit.jdbc.lease;

import org.jspecify.annotations.NullMarked;
