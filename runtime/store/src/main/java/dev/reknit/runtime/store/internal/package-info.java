/**
 * Code that backups and shipping share. Start reading at {@link dev.reknit.runtime.store.internal.CopyAudit}, which
 * decides whether a copy is complete.
 */
@NullMarked
package dev.reknit.runtime.store.internal;

import org.jspecify.annotations.NullMarked;
