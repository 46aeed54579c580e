package dev.reknit.runtime.store;

import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How a {@link FolderStore} works.
 *
 * @param log how its log uses the disk
 * @param keys what it is encrypted with; null for not at all
 * @param compression whether the records of snapshots are compressed, where that makes them smaller
 */
public record FolderStoreSettings(LogSettings log, @Nullable KeyProvider keys, boolean compression) {
    /** {@link LogSettings#DEFAULTS}; not encrypted, not compressed. */
    public static final FolderStoreSettings DEFAULTS = new FolderStoreSettings(LogSettings.DEFAULTS, null, false);

    private static final String ENCRYPTION = "encryption";
    private static final String COMPRESSION = "compression";
    private static final String SEGMENT = "segmentBytes";
    private static final String DELAY = "groupDelay";

    /** The words behind {@code reknit.store.<name>.} that {@link #of} reads. */
    public static final Set<String> WORDS = Set.of(ENCRYPTION, COMPRESSION, SEGMENT, DELAY);

    private static final int LEAST_SEGMENT = 64 << 10;

    /**
     * What is configured for a store, wherever its folder is.
     *
     * @throws IllegalArgumentException if a setting is not allowed
     */
    public static FolderStoreSettings of(StoreSettings settings) {
        return new FolderStoreSettings(log(settings), keys(settings), settings.flag(COMPRESSION, false));
    }

    private static LogSettings log(StoreSettings settings) {
        LogSettings defaults = LogSettings.DEFAULTS;
        int segment =
                settings.number(SEGMENT, LEAST_SEGMENT, LogSettings.LARGEST_SEGMENT, defaults.segmentBytes()) & -8;
        try {
            return defaults.withSegmentBytes(segment).withGroupDelay(settings.duration(DELAY, defaults.groupDelay()));
        } catch (IllegalArgumentException outOfRange) {
            throw settings.refused(DELAY, String.valueOf(outOfRange.getMessage()));
        }
    }

    private static @Nullable KeyProvider keys(StoreSettings settings) {
        String text = settings.text(ENCRYPTION, "none");
        if (text.equals("none")) {
            return null;
        }
        Path file = settings.fileReference(ENCRYPTION);
        if (file != null) {
            return KeyRing.ofFile(file);
        }
        if (text.startsWith("env:") || text.startsWith("variable:")) {
            return KeyRing.ofVariable(text.substring(text.indexOf(':') + 1));
        }
        return settings.service(KeyProvider.class).stream()
                .filter(each -> each.getClass().getName().equals(text))
                .findFirst()
                .orElseThrow(() -> settings.refused(
                        ENCRYPTION,
                        "allowed: none, file:<key file>, env:<environment variable>, or the class of a"
                                + " KeyProvider that is listed in META-INF/services"));
    }

    /** The same with another log. */
    public FolderStoreSettings withLog(LogSettings other) {
        return new FolderStoreSettings(other, keys, compression);
    }

    /** The same, encrypted with what is written from now on. */
    public FolderStoreSettings withKeys(KeyProvider provider) {
        return new FolderStoreSettings(log, provider, compression);
    }

    /** The same with compression or without; what was written is read in either case. */
    public FolderStoreSettings withCompression(boolean compressed) {
        return new FolderStoreSettings(log, keys, compressed);
    }
}
