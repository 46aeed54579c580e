/**
 * The storage for checkpoints and the journal. Start reading at {@link dev.reknit.runtime.store.Store};
 * {@link dev.reknit.runtime.store.Stores} finds stores by name. The one in a folder has a segmented log with group
 * commit, {@link dev.reknit.runtime.store.Log}, and snapshots; {@link dev.reknit.runtime.store.Folder} abstracts the
 * file system, {@link dev.reknit.runtime.store.Frame} and {@link dev.reknit.runtime.store.FileHeader} define the format
 * ({@code docs/format.md}), and {@link dev.reknit.runtime.store.LogRecovery} runs on opening.
 */
@NullMarked
package dev.reknit.runtime.store;

import org.jspecify.annotations.NullMarked;
