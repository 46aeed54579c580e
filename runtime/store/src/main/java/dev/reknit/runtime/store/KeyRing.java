package dev.reknit.runtime.store;

import dev.reknit.runtime.config.Texts;
import dev.reknit.runtime.internal.Locations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Keys parsed from lines of the form {@code id = key}. Each key is 32 bytes in Base64, as printed by {@code openssl
 * rand -base64 32}. Entries may also be separated by commas. The last entry is the current key. A line that begins with
 * {@code #} is a comment. Immutable.
 */
public final class KeyRing implements KeyProvider {
    private static final int KEY_BYTES = 32;
    private static final Set<PosixFilePermission> OTHERS = PosixFilePermissions.fromString("---rwxrwx");

    /** The additional permission that is allowed for a file owned by root: its group may read it. */
    private static final Set<PosixFilePermission> GROUPS_READING = PosixFilePermissions.fromString("---r-----");

    private final String origin;
    private final Map<String, SecretKey> keys = new LinkedHashMap<>();
    private String current = "";

    private KeyRing(String origin, String text) {
        this.origin = origin;
        String[] entries = text.split("[\\n,]", -1);
        for (int i = 0; i < entries.length; i++) {
            String entry = entries[i].strip();
            if (!entry.isEmpty() && !entry.startsWith("#")) {
                add(i + 1, entry);
            }
        }
        if (keys.isEmpty()) {
            throw refused("there is no key in it");
        }
    }

    /**
     * Loads the keys from a file that only its owner can access. If root owns it, its group may read it too, which is
     * how Kubernetes mounts a secret for a non-root process.
     *
     * @throws StoreException if it cannot be read, if others have access to it, or if it does not have the form above
     */
    public static KeyRing ofFile(Path path) {
        Path file = Locations.path(path);
        String text;
        try {
            text = IoThread.call(() -> {
                checkAccess(file);
                return Texts.decoded(Files.readAllBytes(file));
            });
        } catch (NoSuchFileException e) {
            throw new StoreException(
                    "Cannot read the key file " + file + ": it does not exist, relative to "
                            + Path.of("").toAbsolutePath()
                            + ". Put it there, or name another: reknit.store.<name>.encryption = file:<path>",
                    e);
        } catch (IOException e) {
            throw new StoreException("Cannot read the key file " + file + ": " + IoErrorAdvice.on(e) + ".", e);
        }
        return new KeyRing("the key file " + file, text);
    }

    private static void checkAccess(Path file) throws IOException {
        if (Files.getFileAttributeView(file, PosixFileAttributeView.class) == null) {
            return; // Windows has no POSIX permissions; the folder's access control applies.
        }
        boolean isOwnedByRoot = Integer.valueOf(0).equals(Files.getAttribute(file, "unix:uid"));
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
        if (isOpenToOthers(isOwnedByRoot, permissions)) {
            throw new StoreException(
                    "Others have access to the key file " + file + ", which is "
                            + PosixFilePermissions.toString(permissions) + ". Restrict it: chmod "
                            + (isOwnedByRoot ? "640" : "600") + " " + file
                            + "; for a secret in Kubernetes: defaultMode: 0440. Or pass the keys in an environment"
                            + " variable: reknit.store.<name>.encryption = env:<name>",
                    null);
        }
    }

    /**
     * Returns whether a key file's permissions give too much access to other users. This is the rule that PostgreSQL
     * uses for its private keys.
     */
    static boolean isOpenToOthers(boolean isOwnedByRoot, Set<PosixFilePermission> permissions) {
        return permissions.stream()
                .anyMatch(each -> OTHERS.contains(each) && !(isOwnedByRoot && GROUPS_READING.contains(each)));
    }

    /**
     * Loads the keys from an environment variable.
     *
     * @throws StoreException if it is not set, or does not have the form above
     */
    public static KeyRing ofVariable(String name) {
        return ofVariable(name, System.getenv(name));
    }

    static KeyRing ofVariable(String name, @Nullable String value) {
        if (value == null) {
            throw new StoreException(
                    "The environment variable " + name + ", which should hold the keys of a store, is not set.", null);
        }
        return new KeyRing("the environment variable " + name, value);
    }

    private void add(int number, String entry) {
        int equals = entry.indexOf('=');
        String id = equals < 0 ? "" : entry.substring(0, equals).strip();
        if (id.isEmpty()) {
            throw refused("entry " + number + " is not of the form id = key");
        }
        byte[] key = decoded(id, entry.substring(equals + 1).strip());
        if (keys.put(id, new SecretKeySpec(key, "HmacSHA256")) != null) {
            throw refused("key '" + id + "' is defined twice");
        }
        current = id;
    }

    /** Decodes a key. Error messages never contain its text. */
    private byte[] decoded(String id, String text) {
        byte[] key = {};
        try {
            key = Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException malformed) {
            throw refused("key '" + id + "' is not in Base64");
        }
        if (key.length != KEY_BYTES) {
            throw refused("key '" + id + "' has " + key.length + " bytes; allowed: " + KEY_BYTES);
        }
        return key;
    }

    private StoreException refused(String reason) {
        return new StoreException(
                "Cannot load keys from " + origin + ": " + reason + ". To generate a key: openssl rand -base64 32",
                null);
    }

    @Override
    public String currentId() {
        return current;
    }

    @Override
    public @Nullable SecretKey key(String id) {
        return keys.get(id);
    }

    @Override
    public String toString() {
        return origin;
    }
}
