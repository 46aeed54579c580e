package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.internal.Parallel;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Opens sites as the folders of backup repositories. Each folder closes its site.
 *
 * @hidden Internal; not part of the API.
 */
public final class SiteRepositories {
    private SiteRepositories() {}

    /** Throws {@link IllegalArgumentException} if an address cannot be used, without connecting. */
    public static void check(String address, @Nullable ClassLoader loader) {
        Site.at(address, loader).close();
    }

    /** Opens a site whose failed requests are retried. */
    public static Site retrying(String address, @Nullable ClassLoader loader) {
        Site site = Site.at(address, loader);
        return site instanceof FolderSite ? site : new RetryingSite(site, SystemTime.INSTANCE);
    }

    /** Locks a repository, waiting for another writer up to the timeout. */
    public static Folder write(String address, @Nullable ClassLoader loader, Duration timeout) throws IOException {
        return open(retrying(address, loader), site -> {
            site.prepare();
            return new SiteFolder(site, SiteLock.take(site, timeout, SystemTime.INSTANCE));
        });
    }

    /**
     * Opens the repository at a site for reading, or else the backups that were shipped there.
     *
     * @param shipped the name of a shipped repository; empty for the most recent one
     */
    public static Folder read(String address, @Nullable ClassLoader loader, String shipped) throws IOException {
        return open(retrying(address, loader), site -> {
            if (shipped.isEmpty() && site.list().stream().anyMatch(BackupFile::isStored)) {
                return new SiteFolder(site, /* lock= */ null);
            }
            Download download = BackupShipper.choose(site, shipped);
            Manifest latest = download.latest();
            return new ShippedFolder(download, latest == null ? Map.of() : latest.files());
        });
    }

    /** Opens the repository at a site for reading, after creating the site's folder if that is missing. */
    public static Folder readOrCreate(String address, @Nullable ClassLoader loader) throws IOException {
        return open(retrying(address, loader), site -> {
            site.prepare();
            return new SiteFolder(site, /* lock= */ null);
        });
    }

    /** Opens a site for reading its states; null if no store was shipped there. */
    public static @Nullable Standby standby(String address, @Nullable ClassLoader loader) throws IOException {
        Site site = retrying(address, loader);
        boolean hasStore = false;
        try {
            hasStore = !ObjectName.list(site, ObjectName.STORE).isEmpty();
            return hasStore ? new Standby(site, loader) : null;
        } finally {
            if (!hasStore) {
                site.close();
            }
        }
    }

    private static Folder open(Site site, Parallel.Operation<Site, Folder> opener) throws IOException {
        try {
            return opener.apply(site);
        } catch (IOException | RuntimeException e) {
            site.close();
            throw e;
        }
    }
}
