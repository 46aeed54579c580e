package dev.reknit.s3;

import dev.reknit.runtime.shipping.Site;
import dev.reknit.runtime.shipping.SiteAddress;
import dev.reknit.runtime.shipping.SiteProvider;
import java.util.List;

/**
 * Opens sites whose addresses begin with {@code s3://}, as {@code docs/operate/disaster-recovery.md} says.
 *
 * @hidden Internal; not part of the API.
 */
public final class S3SiteProvider implements SiteProvider {
    /** For {@link java.util.ServiceLoader}. */
    public S3SiteProvider() {}

    @Override
    public String scheme() {
        return "s3";
    }

    @Override
    public List<String> parameters() {
        return List.of(S3Site.ENDPOINT, S3Site.REGION, S3Site.CREDENTIALS, S3Site.PROVIDER);
    }

    @Override
    public Site open(SiteAddress address) {
        return new S3Site(address);
    }
}
