/**
 * The storage for checkpoints and the journal. Start reading at {@link dev.reknit.runtime.store.Store};
 * {@link dev.reknit.runtime.store.Stores} finds stores by name. The one in a folder has a segmented log with group
 * commit, {@link dev.reknit.runtime.store.Log}, and snapshots; {@link dev.reknit.runtime.store.Folder} abstracts the
 * file system, {@link dev.reknit.runtime.store.Frame} and {@link dev.reknit.runtime.store.FileHeader} define the format
 * ({@code docs/reference/format.md}), and {@link dev.reknit.runtime.store.LogRecovery} runs on opening.
 *
 * <p>The package is flat, because many of its classes use each other. Its files by subject:
 *
 * <ul>
 *   <li>The store interface: {@code Store}, {@code RecordReader}, {@code RecordWriter}, {@code RecordEraser},
 *       {@code Snapshot}, {@code SnapshotWriter}, {@code SnapshotOutput}, {@code DirectAccess}, {@code LogTail},
 *       {@code ForwardingStore}.
 *   <li>Opening and configuring: {@code Stores}, {@code NamedStore}, {@code StoreProvider}, {@code StoreDecorator},
 *       {@code StoreSettings}, {@code UnusedSettings}, {@code OnFailure}, {@code FolderLocator}.
 *   <li>Kinds of store: {@code FolderStore}, {@code FolderStoreProvider}, {@code FolderStoreSettings},
 *       {@code FolderAccess}, {@code StoreView}, {@code InlineStore}, {@code GrowingSegments}, {@code SharedStore},
 *       {@code ReplicatedStore}, {@code ClusterMXBean}, {@code MemberStatus}, {@code MemberContents}.
 *   <li>Folders and files: {@code Folder}, {@code DataFile}, {@code DiskFolder}, {@code DiskFile}, {@code SeekingFile},
 *       {@code FolderLock}, {@code FolderHolder}, {@code FolderSync}, {@code FileOwners}, {@code RemoteFolder},
 *       {@code ResumingFolder}, {@code ReadFolder}, {@code ReadFile}, {@code ReadOnlyFolder}, {@code FilePrefix},
 *       {@code PinnedFolder}, {@code SharedFiles}, {@code IoThread}, {@code UninterruptibleFile}, {@code AtomicFiles}.
 *   <li>The file format: {@code FileHeader}, {@code Frame}, {@code Frames}, {@code Contents}, {@code Checksummed},
 *       {@code Packer}, {@code Zstandard}, {@code ReadAheadBuffer}, {@code RecordCursor}, {@code StoreLayout}.
 *   <li>Writing the journal: {@code Log}, {@code LogSettings}, {@code LogWriter}, {@code GroupCommitQueue},
 *       {@code Batch}, {@code Waiters}, {@code StagedRecords}, {@code Segment}, {@code Segments},
 *       {@code SegmentErasure}, {@code JournalBounds}, {@code FencingTokens}.
 *   <li>Reading the journal: {@code LogRecovery}, {@code LogReading}, {@code RecordSelection}, {@code LogCursor},
 *       {@code SegmentScan}, {@code SegmentOffsets}, {@code RecoveryStart}.
 *   <li>Snapshots: {@code Snapshots}, {@code SnapshotFile}, {@code SnapshotBlocks}, {@code SnapshotForm},
 *       {@code SpareBuffers}.
 *   <li>Encryption: {@code StoreEncryption}, {@code FileCipher}, {@code KeyProvider}, {@code KeyRing},
 *       {@code KeyChange}, {@code Reencryption}.
 *   <li>Verification and repair: {@code StoreVerification}, {@code Flaw}, {@code Repair}, {@code RepairStep},
 *       {@code JournalRepair}, {@code SegmentMerge}, {@code CompactedDamage}.
 *   <li>Copies and backups: {@code StoreCopy}, {@code StoreFiles}, {@code CopyId}, {@code UnfinishedRestore},
 *       {@code BackupFile}, {@code BackupFileReader}, {@code BackupFileWriter}, {@code PackedRecord},
 *       {@code HistoryFiles}, {@code RecordComparison}.
 *   <li>Failures: {@code StoreException}, {@code StoreCorruptException}, {@code StoreFailedException},
 *       {@code StoreLockedException}, {@code IoErrorAdvice}.
 * </ul>
 */
@NullMarked
package dev.reknit.runtime.store;

import org.jspecify.annotations.NullMarked;
