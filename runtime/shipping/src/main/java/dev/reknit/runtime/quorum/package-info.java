/**
 * Leases and small values, replicated across passive stores by majority vote. Start reading at
 * {@link dev.reknit.runtime.quorum.Quorum}; the protocol is in {@code Proposer}, {@code Acceptor} and
 * {@code Reconfiguration}.
 */
@NullMarked
package dev.reknit.runtime.quorum;

import org.jspecify.annotations.NullMarked;
