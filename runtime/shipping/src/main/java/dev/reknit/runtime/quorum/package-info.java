/**
 * Leases and small values in a majority of plain stores. Start reading at {@link dev.reknit.runtime.quorum.Quorum};
 * the protocol is in {@code Proposer}, {@code Acceptor} and {@code Reconfiguration}.
 */
@NullMarked
package dev.reknit.runtime.quorum;

import org.jspecify.annotations.NullMarked;
