package dev.reknit.sftp;

import dev.reknit.runtime.shipping.Site;
import dev.reknit.runtime.shipping.SiteAddress;
import dev.reknit.runtime.shipping.SiteProvider;
import java.util.List;

/**
 * Opens sites whose addresses begin with {@code sftp://}, as {@code docs/operate/disaster-recovery.md} says.
 *
 * @hidden Internal; not part of the API.
 */
public final class SftpSiteProvider implements SiteProvider {
    /** For {@link java.util.ServiceLoader}. */
    public SftpSiteProvider() {}

    @Override
    public String scheme() {
        return "sftp";
    }

    @Override
    public List<String> parameters() {
        return List.of(SftpConnection.KEY, SftpConnection.PASSWORD, SftpConnection.KNOWN_HOSTS);
    }

    @Override
    public Site open(SiteAddress address) {
        return new SftpSite(address);
    }
}
