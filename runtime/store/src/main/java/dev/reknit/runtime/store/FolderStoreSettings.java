package dev.reknit.runtime.store;

import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link FolderStore}.
 *
 * @param log the journal settings
 * @param keys the encryption keys; null for no encryption
 * @param compression whether the records of snapshots are compressed, where that makes them smaller
 */
public record FolderStoreSettings(LogSettings log, @Nullable KeyProvider keys, boolean compression) {
    /** {@link LogSettings#DEFAULTS}; not encrypted, not compressed. */
    public static final FolderStoreSettings DEFAULTS = new FolderStoreSettings(LogSettings.DEFAULTS, null, false);

    private static final String ENCRYPTION = "encryption";
    private static final String COMPRESSION = "compression";
    private static final String SEGMENT = "segmentBytes";
    private static final String DELAY = "groupDelay";

    /** The properties under {@code reknit.store.<name>.} that {@link #of} reads. */
    public static final Set<String> WORDS = Set.of(ENCRYPTION, COMPRESSION, SEGMENT, DELAY);

    private static final int MIN_SEGMENT = 64 << 10;

    /**
     * Reads the settings from a store's configuration.
     *
     * @throws IllegalArgumentException if a setting is not allowed
     */
    public static FolderStoreSettings of(StoreSettings settings) {
        return new FolderStoreSettings(log(settings), keys(settings), settings.flag(COMPRESSION, false));
    }

    private static LogSettings log(StoreSettings settings) {
        LogSettings defaults = LogSettings.DEFAULTS;
        int segment = settings.number(SEGMENT, MIN_SEGMENT, LogSettings.LARGEST_SEGMENT, defaults.segmentBytes()) & -8;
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
        if (text.startsWith("env:")) {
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

    /** Returns a copy with other journal settings. */
    public FolderStoreSettings withLog(LogSettings other) {
        return new FolderStoreSettings(other, keys, compression);
    }

    /** Returns a copy that encrypts new files with these keys. */
    public FolderStoreSettings withKeys(KeyProvider provider) {
        return new FolderStoreSettings(log, provider, compression);
    }

    /** Returns a copy with compression on or off. Existing files are readable either way. */
    public FolderStoreSettings withCompression(boolean compressed) {
        return new FolderStoreSettings(log, keys, compressed);
    }
}
