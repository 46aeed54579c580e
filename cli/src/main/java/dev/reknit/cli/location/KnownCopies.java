package dev.reknit.cli.location;

import dev.reknit.runtime.durable.backup.KnownRepository;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.store.Folder;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * The addresses to which a store was last shipped and backed up by its schedule. They have no credentials.
 *
 * @param site empty if the store was never shipped
 * @param repository empty if no scheduled backup was made
 */
public record KnownCopies(String site, String repository) {
    public static KnownCopies of(Folder store) throws IOException {
        return new KnownCopies(Standby.siteOf(store), KnownRepository.addressIn(store));
    }

    /** Returns whether a remembered address is a folder. A masked URL cannot be parsed. */
    public static boolean isFolder(String address) {
        return !address.isEmpty() && !address.contains("://");
    }

    public List<String> all() {
        return Stream.of(repository, site).filter(each -> !each.isEmpty()).toList();
    }
}
