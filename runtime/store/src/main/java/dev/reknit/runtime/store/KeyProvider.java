package dev.reknit.runtime.store;

import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the keys of an encrypted store. New files use the current key; older files stay readable while their key is
 * available. {@link KeyRing} is the built-in provider. Any other provider is found by {@link java.util.ServiceLoader},
 * needs a public no-argument constructor, and is selected by its class name:
 * {@code reknit.store.<name>.encryption=com.acme.VaultKeys}.
 *
 * <p>Called from several threads, whenever a file is created or opened. An exception while the journal starts a new
 * segment fails the store. {@code toString} describes the source for messages, and must not reveal keys.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface KeyProvider {
    /** The id of the key that new files are encrypted with: 1 to 63 bytes in UTF-8, not secret. */
    String currentId();

    /**
     * Returns a key: a 32-byte secret, or a handle to an external key that supports HMAC-SHA256.
     *
     * @return null if there is none of that id
     */
    @Nullable
    SecretKey key(String id);
}
