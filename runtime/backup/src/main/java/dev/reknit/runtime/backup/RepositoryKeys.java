package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.BackupFileReader;
import dev.reknit.runtime.store.KeyProvider;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/** The keys that a repository was opened with, of which one is chosen for new files. */
record RepositoryKeys(KeyProvider all, @Override String currentId) implements KeyProvider {
    /** Returns the keys for writing with one of them; null for the empty id, which means no encryption. */
    static @Nullable KeyProvider writing(@Nullable KeyProvider keys, String id) {
        return keys == null || id.isEmpty() ? null : new RepositoryKeys(keys, id);
    }

    static String current(@Nullable KeyProvider keys) {
        return keys == null ? "" : keys.currentId();
    }

    /** Returns the failure if the key of a file is not among those given. Providers throw exceptions of their own. */
    static @Nullable RuntimeException lacking(BackupFileReader file, @Nullable KeyProvider keys) {
        try {
            file.checkKey(keys);
            return null;
        } catch (RuntimeException e) {
            if (file.keyId().equals(current(keys))) {
                throw e; // A repository must not contain two different secrets with the same key id.
            }
            return e;
        }
    }

    @Override
    public @Nullable SecretKey key(String id) {
        return all.key(id);
    }

    @Override
    public String toString() {
        return all.toString();
    }
}
